// The request about one index that the node of a client sends to each shard.
#pragma once

#include "node/search/catalog/catalog.h"
#include "node/search/index/statistics.h"
#include "node/search/request/request.h"

namespace guccho::search {

// A shard's error for a question or a change that was made with another catalog than its own.
inline constexpr std::string_view kOtherCatalog = "OTHERINDEXES The shard has other index definitions";

// Nodes send these numbers to each other.
enum class Topic : uint8_t { kMatches = 0, kStatistics = 1, kFigures = 2, kBuild = 3, kTagValues = 4 };

enum class QueryKind : uint8_t { kSearch = 0, kAggregate = 1, kHybridText = 2, kHybridVector = 3 };

struct Question {
  CatalogStamp catalog;
  Topic topic = Topic::kMatches;
  QueryKind kind = QueryKind::kSearch;
  int default_dialect = 1;
  Millis timeout{0};
  std::string statistics;              // of all shards, encoded
  std::vector<std::string_view> args;  // the index's name, and the client's further arguments

  std::string encode() const;
  // The result refers to `bytes`.
  static Result<Question> decode(std::string_view bytes);
};

// It owns its data, and all workers of a node share it.
struct ParsedQuestion {
  Topic topic = Topic::kMatches;
  Millis timeout{0};
  DefinitionPtr definition;
  RequestPtr request;  // for kMatches and kStatistics
  Statistics statistics;
  size_t field = 0;  // for kTagValues
};

Result<ParsedQuestion> parse_question(const Question& question, const Catalog& catalog);

}  // namespace guccho::search
