// Reads versions 0 to 2, and writes version 1.
#include "node/types/suggestions/codec.h"

#include <fmt/format.h>

#include <cmath>

#include "node/rdb/module_fields.h"
#include "node/types/suggestions/changes.h"
#include "node/types/suggestions/dictionary.h"

namespace guccho::suggestions {
namespace {

constexpr uint64_t kWrittenVersion = 1;

struct SavedSuggestion {
  std::string text;
  float score = 0;
  std::string payload;
};

class DictionaryImage final : public rdb::Image {
 public:
  explicit DictionaryImage(std::vector<SavedSuggestion> suggestions)
      : Image(store::Type::kSuggestions), suggestions_(std::move(suggestions)) {}

  bool empty() const override { return suggestions_.empty(); }
  rdb::Sizes sizes() const override {
    rdb::Sizes sizes{.least_stored = suggestions_.size() * sizeof(Suggestion)};
    for (const SavedSuggestion& each : suggestions_) sizes.add_element(each.text).add_element(each.payload);
    return sizes;
  }
  // A suggestion also holds its folded text, which can be several times as long.
  uint64_t most_stored() const override {
    uint64_t bytes = rdb::Image::most_stored();
    for (const SavedSuggestion& each : suggestions_) bytes += fold(each.text).size() + rdb::kStoredPerElement;
    return bytes;
  }
  void for_each_element(rdb::ElementSink& sink) const override {
    for (const SavedSuggestion& each : suggestions_) sink.give({each.text, score_text(each.score), each.payload});
  }
  // If a damaged file repeats a text, the last one wins.
  Result<store::Entry*> load(const rdb::Destination& to) override {
    store::Entry* entry = to.begun;
    for (const SavedSuggestion& each : suggestions_)
      entry = put(to.keyspace, to.key, entry, each.text, each.score, each.payload);
    return entry;
  }

 private:
  std::vector<SavedSuggestion> suggestions_;
};

class DictionaryReader final : public rdb::ValueReader {
 public:
  Status read(rdb::Input& in) override {
    if (!left_) {
      version_ = rdb::version_in_module_id(in.length());
      const uint64_t count = rdb::read_unsigned_field(in);
      if (in.whole()) left_ = count;
      return {};
    }
    if (*left_ != 0) return read_suggestion(in);
    rdb::expect_tag(in, rdb::ModuleTag::kEnd);
    done_ = in.whole();
    return {};
  }
  bool done() const override { return done_; }
  size_t bytes() const override { return bytes_; }
  rdb::Value take() override {
    bytes_ = 0;
    return std::make_unique<DictionaryImage>(std::exchange(suggestions_, {}));
  }

 private:
  // Some versions of Redis write no zero byte for a missing payload.
  static std::string read_terminated_string(rdb::Input& in) {
    rdb::expect_tag(in, rdb::ModuleTag::kString);
    std::string text = in.string();
    if (!text.empty()) text.pop_back();
    return text;
  }

  Status read_suggestion(rdb::Input& in) {
    std::string text = read_terminated_string(in);
    const double score = rdb::read_double_field(in);
    std::string payload = version_ >= 1 ? read_terminated_string(in) : "";
    if (version_ >= 2) rdb::read_unsigned_field(in);
    if (!in.whole()) return {};
    if (text.empty() || text.size() > kMaxTextBytes)
      return fail("a suggestion that is empty, or longer than 4096 bytes");
    if (std::isnan(score)) return fail("a suggestion whose score is not a number");
    bytes_ += sizeof(SavedSuggestion) + text.size() + payload.size();
    suggestions_.push_back({std::move(text), to_score(score), std::move(payload)});
    --*left_;
    return {};
  }

  uint64_t version_ = 0;
  std::optional<uint64_t> left_;
  std::vector<SavedSuggestion> suggestions_;
  size_t bytes_ = 0;
  bool done_ = false;
};

std::unique_ptr<rdb::ValueReader> make_reader(rdb::ValueType /*type*/) {
  return std::make_unique<DictionaryReader>();
}

void append_terminated_string(std::string& out, std::string_view bytes) {
  rdb::append_tag(out, rdb::ModuleTag::kString);
  rdb::append_length(out, bytes.size() + 1);
  out.append(bytes).push_back('\0');
}

void append_suggestion(std::string& out, const void* item) {
  const auto& suggestion = *static_cast<const Suggestion*>(item);
  append_terminated_string(out, suggestion.text());
  rdb::append_double_field(out, suggestion.score);
  append_terminated_string(out, suggestion.payload());
}

class DictionaryCodec final : public rdb::Codec {
 public:
  std::span<const rdb::TypeInfo> forms() const override {
    constexpr auto form = [](uint64_t version) {
      return rdb::module_form(rdb::module_id(kModuleType, version), store::Type::kSuggestions, "suggestions",
                              make_reader);
    };
    static constexpr std::array kForms = {form(0), form(kWrittenVersion), form(2)};
    return kForms;
  }

  Result<rdb::Value> decode(const rdb::TypeInfo& /*form*/, rdb::ValueParts& /*parts*/) const override {
    return fail("suggestions have their own reader");
  }

  void save(std::string& out, const store::Entry& entry, const rdb::WriteOptions& options) const override {
    const rdb::ValueForm form = save_head(out, entry, options);
    dictionary_of(entry).element_table()->for_each([&out](const void* item) { append_suggestion(out, item); });
    out += form.tail;
  }

  rdb::ValueForm save_head(std::string& out, const store::Entry& entry,
                           const rdb::WriteOptions& options) const override {
    rdb::append_type_and_key(out, rdb::ValueType::kModule, entry, options.compress);
    rdb::append_length(out, rdb::module_id(kModuleType, kWrittenVersion));
    rdb::append_unsigned_field(out, dictionary_of(entry).elements());
    return rdb::form_of_module();
  }

  void save_items(std::string& out, const rdb::ValueForm& /*form*/, store::WalkedItems items,
                  const rdb::WriteOptions& /*options*/) const override {
    for (const void* item : items) append_suggestion(out, item);
  }
};

}  // namespace

const rdb::Codec& codec() {
  static const DictionaryCodec codec;
  return codec;
}

std::string score_text(float score) {
  return fmt::format("{}", double{score});
}

}  // namespace guccho::suggestions
