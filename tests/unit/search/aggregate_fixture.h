// Runs FT.AGGREGATE over documents in memory, all of which match the query.
#pragma once

#include <gtest/gtest.h>

#include <map>

#include "node/base/random.h"
#include "node/base/words.h"
#include "node/resp/reply_reader.h"
#include "node/search/index/index.h"
#include "node/search/request/request.h"
#include "node/search/schema/arguments.h"

namespace guccho::search::aggregate_test {

using Fields = std::map<std::string, std::string, std::less<>>;

// Prints a reply of RESP2 as "[1 [name value]]".
inline std::string printed(std::string_view reply) {
  if (reply.starts_with(':')) return std::to_string(resp::integer_of(reply));
  if (reply.starts_with("$-1")) return "nil";
  if (!reply.starts_with('*')) return std::string(resp::text_of(reply));
  std::string out = "[";
  for (resp::Elements elements(reply); elements.left() > 0;) {
    out += printed(elements.next());
    if (elements.left() > 0) out += ' ';
  }
  return out + "]";
}

inline Status finish(Merger& merger, size_t budget = SIZE_MAX) {
  while (true) {
    const Result<bool> done = merger.step(budget);
    if (!done) return std::unexpected(done.error());
    if (*done) return {};
  }
}

inline std::string page_of(Merger& merger, resp::Version version = resp::Version::kResp2) {
  resp::Buffer buffer;
  resp::ReplyWriter reply(buffer, version);
  EXPECT_FALSE(merger.write(reply, SIZE_MAX));
  return std::string(buffer.view());
}

class Documents final : KeyReader {
 public:
  explicit Documents(std::string_view create)
      : definition_(definition_of(create)), index_(definition_, std::pmr::new_delete_resource()) {}

  void put(const std::string& key, Fields fields, double distance = 0) {
    Document document{.key = key};
    for (const Field& field : definition_->fields) {
      FieldValues& values = document.fields.emplace_back();
      const auto found = fields.find(field.identifier);
      if (found == fields.end()) continue;
      if (field.type == FieldType::kNumeric) {
        values.numbers.push_back(*to_real(found->second));
      } else {
        values.texts.push_back(found->second);
      }
    }
    ASSERT_TRUE(index_.put(document));
    keys_[key] = {std::move(fields), distance};
  }

  Result<RequestPtr> parse(std::string_view command) const {
    const std::vector<std::string> words = *split_line(command);
    return parse_aggregate(definition_, std::vector<std::string_view>(words.begin(), words.end()), 2);
  }

  // Deals the documents to the workers at random, and in a random order.
  Result<std::vector<std::string>> collect(const Request& request, size_t workers) {
    std::vector<Match> matches;
    for (const auto& [key, stored] : keys_) {
      matches.push_back({.id = *index_.find(key), .key = key, .score = 0.25, .distances = {&stored.distance, 1}});
      std::swap(matches.back(), matches[rng_.below(matches.size())]);
    }
    std::vector<std::string> partials;
    for (size_t worker = 0; worker < workers; ++worker) {
      const std::unique_ptr<Collector> collector = request.collector(index_, *this);
      for (size_t i = worker; i < matches.size(); i += workers) collector->add(matches[i]);
      if (Status status = collector->end_step(); !status) return std::unexpected(status.error());
      partials.push_back(collector->take_partial());
    }
    return partials;
  }

  // Returns the printed reply or the error.
  std::string run(std::string_view command, size_t workers = 1, size_t budget = SIZE_MAX) {
    const Result<RequestPtr> request = parse(command);
    if (!request) return request.error().text;
    const Result<std::vector<std::string>> partials = collect(**request, workers);
    if (!partials) return partials.error().text;
    const std::unique_ptr<Merger> merger = (*request)->merger(*partials);
    const Status status = finish(*merger, budget);
    return status ? printed(page_of(*merger)) : status.error().text;
  }

  size_t opened_keys() const { return opened_keys_; }

 private:
  struct Stored {
    Fields fields;
    double distance = 0;
  };

  static DefinitionPtr definition_of(std::string_view create) {
    const std::vector<std::string> words = *split_line(create);
    return std::make_shared<const Definition>(
        parse_definition(std::vector<std::string_view>(words.begin(), words.end())).value());
  }

  void open(std::string_view key) override {
    open_ = &keys_.find(key)->second.fields;
    ++opened_keys_;
  }
  std::optional<LoadedValue> first(std::string_view identifier) override {
    const auto found = open_->find(identifier);
    if (found == open_->end()) return std::nullopt;
    const bool is_number = definition_->key_type == KeyType::kJson && to_real(found->second);
    return LoadedValue{is_number ? LoadedValue::Kind::kNumber : LoadedValue::Kind::kString, found->second};
  }
  std::optional<LoadedValue> all_matches(std::string_view identifier) override {
    const std::optional<LoadedValue> value = first(identifier);
    if (!value) return std::nullopt;
    return LoadedValue{LoadedValue::Kind::kJson, "[" + value->text + "]"};
  }
  std::vector<std::pair<std::string, std::string>> whole() override { return {open_->begin(), open_->end()}; }

  DefinitionPtr definition_;
  Index index_;
  std::map<std::string, Stored, std::less<>> keys_;
  const Fields* open_ = nullptr;
  size_t opened_keys_ = 0;
  Rng rng_{1};
};

}  // namespace guccho::search::aggregate_test
