// The names that other servers use.
#include "node/commands/dialects.h"

#include <algorithm>

#include "node/rdb/dump.h"
#include "node/rdb/input.h"
#include "node/rdb/modules.h"

namespace guccho::commands {
namespace {

bool is_any_of(std::string_view word, std::initializer_list<std::string_view> names) {
  return std::ranges::any_of(names, [&](std::string_view name) { return equals_ignore_case(name, word); });
}

// Empty unless the request is a RESTORE.
std::string_view payload_in(std::span<const std::string_view> request) {
  constexpr size_t kPayload = 3;
  return request.size() > kPayload && is_any_of(request[0], {"restore", "restore-asking"}) ? request[kPayload] : "";
}

bool is_of_module(std::string_view payload) {
  return payload.starts_with(static_cast<char>(rdb::ValueType::kModule));
}

// Nullopt unless the request writes a type that Redis has as a module, and that we have built in.
std::optional<Feature> feature_of_module(std::span<const std::string_view> request) {
  if (const std::string_view payload = payload_in(request); is_of_module(payload)) {
    const rdb::TypeInfo* form = rdb::find_module_form(rdb::Input(payload.substr(1)).length());
    return form != nullptr ? store::feature_of(form->module_type) : std::nullopt;
  }
  const auto begins_with = [name = request[0]](std::string_view prefix) {
    return equals_ignore_case(prefix, name.substr(0, prefix.size()));
  };
  if (begins_with("json.")) return Feature::kJson;
  if (begins_with("cf.") || begins_with("cms.") || begins_with("topk.") || begins_with("tdigest."))
    return Feature::kSketches;
  if (begins_with("ts.")) return Feature::kSketches;
  return begins_with("bf.") || begins_with("ft.sug") ? std::optional(Feature::kBloomOrSuggestions) : std::nullopt;
}

}  // namespace

std::optional<Feature> find_needed_feature(std::span<const std::string_view> request) {
  if (const std::optional<Feature> feature = feature_of_module(request)) return feature;
  if (is_any_of(request[0], {"hpexpireat", "hpersist", "hsetex"}) || rdb::is_newer(payload_in(request)))
    return Feature::kFieldExpiry;
  return std::nullopt;
}

bool is_about_slots(std::span<const std::string_view> request) {
  return is_any_of(request[0], {"cluster", "trimslots"});
}

bool is_about_producers(std::span<const std::string_view> request) {
  return is_any_of(request[0], {"xidmprecord", "xcfgset"});
}

std::vector<std::string_view> without_producer(std::span<const std::string_view> request) {
  if (!equals_ignore_case("xadd", request[0])) return {};
  for (auto word = request.begin() + 2; word != request.end() && !word->contains('-'); ++word) {
    const ptrdiff_t words = is_any_of(*word, {"idmp"}) ? 3 : is_any_of(*word, {"idmpauto"}) ? 2 : 0;
    if (words == 0 || words > request.end() - word) continue;
    std::vector<std::string_view> out(request.begin(), word);
    out.insert(out.end(), word + words, request.end());
    return out;
  }
  return {};
}

// Modules name their commands like GRAPH.QUERY. Redis' own module for vector sets does not.
bool writes_module_data(std::span<const std::string_view> request) {
  if (feature_of_module(request)) return false;
  return request[0].contains('.') || is_any_of(request[0], {"vadd", "vrem", "vsetattr"}) ||
         is_of_module(payload_in(request));
}

}  // namespace guccho::commands
