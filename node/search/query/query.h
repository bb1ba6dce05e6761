// A parsed query. It owns its texts and never changes, so threads share it.
#pragma once

#include <bitset>
#include <limits>
#include <variant>

#include "node/search/schema/definition.h"

namespace guccho::search {

// Here every field is named by its place in Definition::fields.
using FieldMask = std::bitset<Definition::kMostFields>;

// Selects words or tags.
struct Pattern {
  enum class Kind : uint8_t {
    kExact,
    kPrefix,
    kSuffix,
    kInfix,
    kWildcard,  // * and ?; a backslash makes the next character literal
    kFuzzy,
  };
  Kind kind = Kind::kExact;
  // Without escapes, but for kWildcard. A word is normalized, and the index folds the case of a tag. An empty exact
  // text finds INDEXEMPTY's values.
  std::string text;
  uint8_t distance = 0;  // kFuzzy: 1 to 3
};

struct Clause;

struct MatchNone {};
struct MatchAll {};

// The parser drops stop words.
struct Word {
  Pattern pattern;
  FieldMask fields = FieldMask().set();  // after INFIELDS and all enclosing field names
  bool verbatim = false;                 // no stemming, as between quotes
};

struct Tags {
  size_t field = 0;
  std::vector<Pattern> patterns;  // any of them
};

struct NumericRange {
  size_t field = 0;
  double min = -std::numeric_limits<double>::infinity();
  double max = std::numeric_limits<double>::infinity();
  bool min_exclusive = false;
  bool max_exclusive = false;
};

struct GeoCircle {
  size_t field = 0;
  double longitude = 0;
  double latitude = 0;
  double metres = 0;
};

struct Missing {
  size_t field = 0;
};

struct VectorRange {
  size_t field = 0;
  std::string vector;  // raw bytes of the field's size
  double radius = 0;
  std::optional<double> epsilon;
  std::optional<size_t> distance_place;  // in Query::distance_names
};

// A phrase is an intersection of verbatim words with a slop of 0, in order.
struct Intersection {
  std::vector<Clause> children;
  std::optional<uint32_t> slop;  // nullopt: the query's
  std::optional<bool> in_order;  // nullopt: the query's
};

struct Union {
  std::vector<Clause> children;
};

struct Negation {
  std::vector<Clause> children;  // exactly one
};

// Matches every document, and adds to the score of those that its child matches.
struct Optional {
  std::vector<Clause> children;  // exactly one
};

// The index walks the tree recursively, so the parser limits its depth.
struct Clause {
  std::variant<MatchNone, MatchAll, Word, Tags, NumericRange, GeoCircle, Missing, VectorRange, Intersection, Union,
               Negation, Optional>
      node;
  double weight = 1;
};

enum class HybridPolicy : uint8_t {
  kAutomatic,
  kScan,   // ADHOC_BF
  kGraph,  // BATCHES
};

struct Knn {
  size_t k = 0;
  size_t field = 0;
  std::string vector;  // raw bytes of the field's size
  std::optional<uint32_t> ef;
  HybridPolicy policy = HybridPolicy::kAutomatic;
  size_t distance_place = 0;  // in Query::distance_names
};

enum class Scorer : uint8_t {
  kBm25Std,
  kBm25,
  kTfIdf,
  kTfIdfDocNorm,
  kDisMax,
  kDocScore,
  kHamming,  // compares payloads; a query has none, so each score is 0
};

struct Query {
  Clause root;  // with `knn`, its filter
  std::optional<Knn> knn;
  std::vector<std::string> distance_names;

  bool verbatim = false;
  std::optional<uint32_t> slop;
  bool in_order = false;
  std::string language;  // in lower case; empty: the index's
  Scorer scorer = Scorer::kBm25Std;
  std::optional<std::vector<std::string>> in_keys;
};

}  // namespace guccho::search
