// Runs JSON paths on documents, and parses each path only once.
#pragma once

#include <map>

#include "node/search/schema/definition.h"
#include "node/types/json/evaluator.h"

namespace guccho::indexer {

// Refuses a definition with an invalid path.
Status check_paths(const search::Definition& definition);

class JsonPaths final : private json::MatchSink {
 public:
  // An invalid path has no matches. They are valid until the next call. Fails at the limits of a JSON command.
  Result<std::span<const json::Value>> find(json::Value root, std::string_view path);
  void free_matches() { matches_ = std::vector<json::Value>(); }

 private:
  Result<std::span<const json::Value>> evaluate(json::Value root, std::string_view path);
  bool add(json::Value value, json::Location location) override;

  std::map<std::string, std::optional<json::Path>, std::less<>> parsed_;  // each path refers to its key
  std::vector<json::Value> matches_;
};

}  // namespace guccho::indexer
