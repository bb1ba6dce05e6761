// The cache of paths, and the bounds of one evaluation.
#include "node/indexer/json_paths.h"

#include <fmt/core.h>

#include "node/search/schema/arguments.h"

namespace guccho::indexer {
namespace {

constexpr size_t kMostPathMatches = size_t{1} << 17;

}  // namespace

Status check_paths(const search::Definition& definition) {
  if (definition.key_type != search::KeyType::kJson) return {};
  for (const search::Field& field : definition.fields) {
    if (const Status parsed = json::Path().parse(field.identifier); !parsed) {
      return fail(fmt::format("Invalid JSONPath '{}' in attribute '{}': {}", search::excerpt(field.identifier),
                              search::excerpt(field.name), parsed.error().text));
    }
  }
  return {};
}

// Redis reads `$name` as `$.name`. A member that has the dollar sign in its name comes first.
Result<std::span<const json::Value>> JsonPaths::find(json::Value root, std::string_view path) {
  Result<std::span<const json::Value>> matches = evaluate(root, path);
  const bool lacks_dot = path.size() > 1 && path[0] == '$' && path[1] != '.' && path[1] != '[';
  return lacks_dot && matches && matches->empty() ? evaluate(root, fmt::format("$.{}", path.substr(1))) : matches;
}

Result<std::span<const json::Value>> JsonPaths::evaluate(json::Value root, std::string_view path) {
  auto known = parsed_.find(path);
  if (known == parsed_.end()) {
    known = parsed_.try_emplace(std::string(path)).first;
    if (!known->second.emplace().parse(known->first)) known->second.reset();
  }
  matches_.clear();
  json::Budget budget([](uint64_t /*bytes*/) { return true; });
  if (const std::optional<json::Path>& parsed = known->second)
    json::Evaluator(root, budget).run(parsed->query, root, *this);
  if (budget.failed()) return fail(budget.error());
  if (matches_.size() > kMostPathMatches)
    return fail(fmt::format("ERR the path has more than {} matches", kMostPathMatches));
  return std::span<const json::Value>(matches_);
}

bool JsonPaths::add(json::Value value, json::Location /*location*/) {
  matches_.push_back(value);
  return matches_.size() <= kMostPathMatches;
}

}  // namespace guccho::indexer
