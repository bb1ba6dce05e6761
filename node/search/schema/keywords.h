// The keywords of a definition, for FT.CREATE and FT.INFO.
#pragma once

#include <array>
#include <utility>

#include "node/search/schema/arguments.h"

namespace guccho::search {

// The names stand in the order of the enumerators.
template <class Enum, size_t kSize>
struct Keywords {
  std::array<std::string_view, kSize> names;

  std::string_view operator[](Enum value) const { return names[std::to_underlying(value)]; }

  std::optional<Enum> find(std::string_view word) const {
    for (size_t i = 0; i < kSize; ++i) {
      if (same_word(word, names[i])) return static_cast<Enum>(i);
    }
    return std::nullopt;
  }

  Enum read(ArgumentReader& args) const { return static_cast<Enum>(args.choice(names)); }
};

inline constexpr Keywords<KeyType, 2> kKeyTypes{{"HASH", "JSON"}};
inline constexpr Keywords<FieldType, 5> kFieldTypes{{"TEXT", "TAG", "NUMERIC", "GEO", "VECTOR"}};
inline constexpr Keywords<Algorithm, 2> kAlgorithms{{"FLAT", "HNSW"}};
inline constexpr Keywords<ElementType, 6> kElementTypes{{"FLOAT32", "FLOAT64", "FLOAT16", "BFLOAT16", "INT8", "UINT8"}};
inline constexpr Keywords<Metric, 3> kMetrics{{"L2", "IP", "COSINE"}};

struct IndexFlag {
  std::string_view name;
  bool Definition::* member;
};

inline constexpr IndexFlag kIndexFlags[] = {
    {"NOFREQS", &Definition::no_frequencies},        {"NOFIELDS", &Definition::no_fields},
    {"NOOFFSETS", &Definition::no_offsets},          {"NOHL", &Definition::no_highlight},
    {"MAXTEXTFIELDS", &Definition::max_text_fields}, {"FOLDACCENTS", &Definition::folds_accents},
};

constexpr unsigned type_bit(FieldType type) {
  return 1U << std::to_underlying(type);
}

struct FieldFlag {
  std::string_view name;
  bool Field::* member;
  unsigned types;  // the field types that may have it
};

inline constexpr FieldFlag kFieldFlags[] = {
    {"CASESENSITIVE", &Field::case_sensitive, type_bit(FieldType::kTag)},
    {"SORTABLE", &Field::sortable, ~type_bit(FieldType::kVector)},
    {"UNF", &Field::unnormalized, ~type_bit(FieldType::kVector)},
    {"NOSTEM", &Field::no_stem, type_bit(FieldType::kText)},
    {"NOINDEX", &Field::no_index, ~type_bit(FieldType::kVector)},
    {"WITHSUFFIXTRIE", &Field::suffix_trie, type_bit(FieldType::kText) | type_bit(FieldType::kTag)},
    {"INDEXEMPTY", &Field::index_empty, type_bit(FieldType::kText) | type_bit(FieldType::kTag)},
    {"INDEXMISSING", &Field::index_missing, ~0U},
};

}  // namespace guccho::search
