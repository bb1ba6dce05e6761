// Writes the arguments of FT.CREATE, whose parser then refuses what Guccho lacks.
#include "operator/transfer/import/index_info.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "node/indexer/json_paths.h"
#include "node/resp/reply_reader.h"
#include "node/search/schema/arguments.h"

namespace guccho::transfer {
namespace {

using CreateWords = std::vector<std::string>;

// These tell sizes, or have no effect on the results.
constexpr std::string_view kFigures[] = {"user_indexed_memory", "size", "capacity", "block_size", "indexes_all"};

struct Spelling {
  std::string_view in_info;
  std::string_view in_create;
};
constexpr Spelling kVectorOptions[] = {{"data_type", "TYPE"},
                                       {"dim", "DIM"},
                                       {"dimensions", "DIM"},
                                       {"distance_metric", "DISTANCE_METRIC"},
                                       {"m", "M"},
                                       {"ef_construction", "EF_CONSTRUCTION"},
                                       {"ef_runtime", "EF_RUNTIME"},
                                       {"epsilon", "EPSILON"}};
constexpr Spelling kFieldFlags[] = {{"WITH_SUFFIX_TRIE", "WITHSUFFIXTRIE"}, {"NO_STEM", "NOSTEM"}};
constexpr Spelling kIndexOptions[] = {{"key_type", "ON"},
                                      {"default_language", "LANGUAGE"},
                                      {"default_score", "SCORE"},
                                      {"score_field", "SCORE_FIELD"},
                                      {"payload_field", "PAYLOAD_FIELD"},
                                      {"filter", "FILTER"},
                                      {"language_field", "LANGUAGE_FIELD"}};

// Returns an empty text for another word.
std::string_view spelling_of(std::span<const Spelling> table, std::string_view word) {
  const auto found =
      std::ranges::find_if(table, [word](Spelling each) { return search::same_word(word, each.in_info); });
  return found != table.end() ? found->in_create : "";
}

std::string value_of(std::string_view element) {
  return element.starts_with(':') ? std::to_string(resp::integer_of(element)) : std::string(resp::text_of(element));
}

std::vector<std::string_view> elements_of(std::string_view array) {
  std::vector<std::string_view> all;
  for (resp::Elements each(array.starts_with('*') ? array : ""); each.left() > 0;) all.push_back(each.next());
  return all;
}

std::map<std::string_view, std::string_view> pairs_of(std::string_view array) {
  std::map<std::string_view, std::string_view> pairs;
  const std::vector<std::string_view> all = elements_of(array);
  for (size_t i = 0; i + 1 < all.size(); i += 2) pairs[resp::text_of(all[i])] = all[i + 1];
  return pairs;
}

void append_list(std::string_view keyword, std::string_view array, CreateWords& out) {
  const std::vector<std::string_view> all = elements_of(array);
  out.insert(out.end(), {std::string(keyword), std::to_string(all.size())});
  for (const std::string_view each : all) out.push_back(value_of(each));
}

// Redis writes a flag as one word, and Valkey adds 0 or 1. Valkey also nests the options of a vector.
class AttributeReader {
 public:
  void read(std::string_view array) {
    const std::vector<std::string_view> all = elements_of(array);
    for (size_t i = 0; i < all.size(); ++i) {
      const std::string_view next = i + 1 < all.size() ? all[i + 1] : "";
      if (next.starts_with('*')) {
        read(all[++i]);
      } else if (take(resp::text_of(all[i]), value_of(next))) {
        ++i;
      }
    }
  }

  void append_to(CreateWords& out) const {
    out.insert(out.end(), {identifier_, "AS", name_.empty() ? identifier_ : name_, type_});
    if (type_ == "VECTOR") out.insert(out.end(), {algorithm_, std::to_string(vector_.size())});
    out.insert(out.end(), vector_.begin(), vector_.end());
    out.insert(out.end(), options_.begin(), options_.end());
  }

 private:
  // Returns true if `value` belongs to the word.
  bool take(std::string_view word, const std::string& value) {
    const std::pair<std::string_view, std::string*> parts[] = {{"identifier", &identifier_},
                                                               {"attribute", &name_},
                                                               {"type", &type_},
                                                               {"algorithm", &algorithm_},
                                                               {"name", &algorithm_}};
    const auto* part = std::ranges::find(parts, word, [](const auto& entry) { return entry.first; });
    if (part != std::end(parts)) {
      *part->second = value;
    } else if (const std::string_view option = spelling_of(kVectorOptions, word); !option.empty()) {
      vector_.insert(vector_.end(), {std::string(option), value});
    } else if (word == "WEIGHT" || word == "SEPARATOR") {
      options_.insert(options_.end(), {std::string(word), value});
    } else if (std::ranges::count(kFigures, word) == 0) {
      const std::string_view flag = spelling_of(kFieldFlags, word);
      if (value != "0") options_.emplace_back(flag.empty() ? word : flag);
      return value == "0" || value == "1";
    }
    return true;
  }

  std::string identifier_;
  std::string name_;
  std::string type_;
  std::string algorithm_;
  CreateWords vector_;
  CreateWords options_;
};

Status append_index_options(std::string_view definition, CreateWords& out) {
  for (const auto& [name, element] : pairs_of(definition)) {
    const std::string_view option = spelling_of(kIndexOptions, name);
    if (name == "prefixes") {
      append_list("PREFIX", element, out);
    } else if (option.empty() && std::ranges::count(kFigures, name) == 0) {
      return fail(fmt::format("Unknown option `{}`", search::excerpt(name)));
    } else if (const std::string value = value_of(element);
               !option.empty() && !value.empty() && value != "__language") {
      out.insert(out.end(), {std::string(option), value});
    }
  }
  return {};
}

// Valkey's default punctuation is all of ASCII's but the underscore, as here.
bool is_usual_punctuation(std::string_view signs) {
  constexpr std::string_view kUsual = R"(,.<>{}[]"':;!@#$%^&*()-+=~)";
  return !signs.contains('_') && std::ranges::all_of(kUsual, [signs](char sign) { return signs.contains(sign); });
}

}  // namespace

Result<search::Definition> definition_in_info(std::string_view name, std::string_view reply) {
  std::map<std::string_view, std::string_view> info = pairs_of(reply);
  if (!info.contains("index_definition") || !info.contains("attributes"))
    return fail("FT.INFO does not show its schema");
  if (info.contains("punctuation") && !is_usual_punctuation(resp::text_of(info["punctuation"])))
    return fail("PUNCTUATION is not supported");
  CreateWords words{std::string(name)};
  if (Status read = append_index_options(info["index_definition"], words); !read) return std::unexpected(read.error());
  for (const std::string_view flag : elements_of(info["index_options"])) words.push_back(value_of(flag));
  if (info.contains("language")) words.insert(words.end(), {"LANGUAGE", value_of(info["language"])});
  for (const std::string_view list : {"stopwords_list", "stop_words"}) {
    if (info.contains(list)) append_list("STOPWORDS", info[list], words);
  }
  words.emplace_back("SCHEMA");
  const std::vector<std::string_view> attributes = elements_of(info["attributes"]);
  for (const std::string_view attribute : attributes) {
    AttributeReader reader;
    reader.read(attribute);
    reader.append_to(words);
  }
  const std::vector<std::string_view> args(words.begin(), words.end());
  Result<search::Definition> definition = search::parse_definition(args);
  if (!definition) return definition;
  if (definition->fields.size() != attributes.size()) return fail("A field has an unknown option");
  const Status has_valid_paths = indexer::check_paths(*definition);
  return has_valid_paths ? std::move(definition) : std::unexpected(has_valid_paths.error());
}

}  // namespace guccho::transfer
