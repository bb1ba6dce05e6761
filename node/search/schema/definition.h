// The definition of an index, as FT.CREATE gives it.
#pragma once

#include <algorithm>
#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "node/base/result.h"
#include "node/search/text/normalize.h"

namespace guccho::search {

using Args = std::span<const std::string_view>;

enum class KeyType : uint8_t { kHash, kJson };
enum class FieldType : uint8_t { kText, kTag, kNumeric, kGeo, kVector };
enum class Algorithm : uint8_t { kFlat, kHnsw };
enum class ElementType : uint8_t { kFloat32, kFloat64, kFloat16, kBfloat16, kInt8, kUint8 };
enum class Metric : uint8_t { kL2, kInnerProduct, kCosine };

struct VectorOptions {
  Algorithm algorithm = Algorithm::kFlat;
  ElementType type = ElementType::kFloat32;
  Metric metric = Metric::kL2;
  uint32_t dimensions = 0;
  uint32_t m = 16;
  uint32_t ef_construction = 200;
  uint32_t ef_runtime = 10;
  double epsilon = 0.01;

  bool operator==(const VectorOptions&) const = default;
};

struct Field {
  std::string identifier;  // a hash's field, or a JSON path
  std::string name;        // in queries
  FieldType type = FieldType::kText;
  bool sortable = false;
  bool unnormalized = false;
  bool no_index = false;
  bool index_empty = false;
  bool index_missing = false;
  bool suffix_trie = false;
  double weight = 1;
  bool no_stem = false;
  std::optional<char> separator;  // nullopt: a tag is not split
  bool case_sensitive = false;
  VectorOptions vector;

  bool operator==(const Field&) const = default;
};

struct Definition {
  static constexpr size_t kMostFields = 1024;
  static constexpr size_t kMostTextFields = 128;

  std::string name;
  KeyType key_type = KeyType::kHash;
  std::vector<std::string> prefixes;  // at least one, which may be empty
  std::string language = "english";   // in lower case
  double score = 1;
  std::string score_field;
  std::string payload_field;
  std::optional<std::vector<std::string>> stop_words;  // nullopt: the default ones
  bool no_offsets = false;
  bool no_highlight = false;
  bool no_fields = false;
  bool no_frequencies = false;
  bool max_text_fields = false;
  bool folds_accents = false;
  std::vector<Field> fields;

  Accents accents() const { return folds_accents ? Accents::kFold : Accents::kKeep; }
  std::optional<size_t> find(std::string_view field_name) const {
    for (size_t i = 0; i < fields.size(); ++i) {
      if (fields[i].name == field_name) return i;
    }
    return std::nullopt;
  }
  bool covers(std::string_view key) const {
    return std::ranges::any_of(prefixes, [key](const std::string& prefix) { return key.starts_with(prefix); });
  }
};

// `args` follow FT.CREATE. Here and in all of node/search, an error's text is the whole reply.
Result<Definition> parse_definition(Args args);
// `args` follow SCHEMA ADD.
Result<Definition> with_fields(Definition definition, Args args);
// The canonical arguments, from which parse_definition() makes the same definition. Data files store them.
std::vector<std::string> arguments_of(const Definition& definition);

}  // namespace guccho::search
