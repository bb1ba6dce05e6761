// Valkey's JSON module and Redis' both log a command as it came, and not its result.
#include "operator/transfer/keys/log_origin.h"

#include <algorithm>

#include "node/commands/dialects.h"
#include "node/commands/text.h"

namespace guccho::transfer {
namespace {

// From 8.0 on, Redis deletes a key whose document has lost its last member or element.
constexpr std::string_view kDeleteAsRedis8 = R"(
if redis.call('JSON.DEL', KEYS[1], ARGV[1]) == 0 then return end
local kind = redis.call('JSON.TYPE', KEYS[1])
if type(kind) == 'table' then kind = kind.ok end
local length = kind == 'object' and 'JSON.OBJLEN' or kind == 'array' and 'JSON.ARRLEN'
if length and redis.call(length, KEYS[1]) == 0 then redis.call('UNLINK', KEYS[1]) end
)";

LogOrigin of_redis(std::string_view version) {
  constexpr int64_t kFirstWithJson = 8;
  return number_in(version) >= kFirstWithJson ? LogOrigin::kRedis8 : LogOrigin::kRedis7;
}

bool is_json_write(const commands::CommandSpec* spec) {
  return spec != nullptr && spec->has(commands::kWrite) && spec->group == "json";
}

bool is_at_root(Arguments command) {
  return command.size() == 2 || (command.size() > 2 && (command[2] == "$" || command[2] == "."));
}

// The JSON writes whose meaning on other servers is known here.
enum class JsonWrite : uint8_t { kSet, kDelete, kIncrement, kOther };
struct KnownWrite {
  std::string_view name;
  JsonWrite kind;
};
constexpr KnownWrite kKnownWrites[] = {{"json.set", JsonWrite::kSet},
                                       {"json.del", JsonWrite::kDelete},
                                       {"json.forget", JsonWrite::kDelete},
                                       {"json.numincrby", JsonWrite::kIncrement}};

JsonWrite kind_of(const commands::CommandSpec& spec) {
  const auto* known = std::ranges::find(kKnownWrites, spec.name, &KnownWrite::name);
  return known != std::end(kKnownWrites) ? known->kind : JsonWrite::kOther;
}

}  // namespace

LogOrigin origin_in_info(std::string_view info) {
  if (!info_field(info, "guccho_version").empty()) return LogOrigin::kGuccho;
  if (!info_field(info, "valkey_version").empty()) return LogOrigin::kValkey;
  return of_redis(info_field(info, "redis_version"));
}

LogOrigin origin_after_field(LogOrigin known, std::string_view name, std::string_view value) {
  if (name.starts_with("guccho-")) return LogOrigin::kGuccho;
  if (name == "valkey-ver") return LogOrigin::kValkey;
  return name == "redis-ver" && known == LogOrigin::kUnknown ? of_redis(value) : known;
}

bool writes_foreign_data(LogOrigin origin, Arguments command) {
  return commands::writes_module_data(command) ||
         (origin == LogOrigin::kValkey && commands::equals_ignore_case("bf.", command[0].substr(0, 3)));
}

bool has_foreign_meaning(LogOrigin origin, const commands::CommandSpec* spec, Arguments command) {
  if (origin != LogOrigin::kValkey || !is_json_write(spec)) return false;
  return !is_at_root(command) || (kind_of(*spec) != JsonWrite::kSet && kind_of(*spec) != JsonWrite::kDelete);
}

// The meaning of a module's command can depend on the source's settings, such as json-auto-create-deep-paths.
bool must_have_effect(LogOrigin origin, const commands::CommandSpec& spec) {
  if (origin == LogOrigin::kGuccho || origin == LogOrigin::kValkey || !spec.name.contains('.')) return false;
  return spec.has(commands::kDenyOom) || kind_of(spec) == JsonWrite::kIncrement;
}

std::vector<std::vector<std::string_view>> translate(LogOrigin origin, const commands::CommandSpec& spec,
                                                     Arguments command) {
  if (!is_json_write(&spec)) return {};
  if (origin == LogOrigin::kRedis8 && kind_of(spec) == JsonWrite::kDelete && !is_at_root(command))
    return {{"EVAL", kDeleteAsRedis8, "1", command[1], command[2]}};
  // In Valkey, a new root ends the key's expiry.
  const bool replaces = kind_of(spec) == JsonWrite::kSet && !commands::equals_ignore_case("nx", command.back());
  if (origin != LogOrigin::kValkey || !replaces || !is_at_root(command)) return {};
  return {{command.begin(), command.end()}, {"PERSIST", command[1]}};
}

}  // namespace guccho::transfer
