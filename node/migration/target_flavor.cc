// Reading a server's kind and version from its INFO.
#include "node/migration/target_flavor.h"

#include <charconv>
#include <utility>

namespace guccho::migration {
namespace {

using Version = std::pair<int, int>;
constexpr Version kFirstRedis{7, 4};
constexpr Version kFirstValkey{9, 0};

Version parse_version(std::string_view text) {
  Version version;
  const char* dot = std::from_chars(text.begin(), text.end(), version.first).ptr;
  if (dot != text.end()) std::from_chars(dot + 1, text.end(), version.second);
  return version;
}

}  // namespace

Result<rdb::Flavor> ask_flavor(net::Client& target) {
  const std::string_view info = target.call({"INFO", "server"}).value_or("");  // the target may refuse the question
  const bool valkey = !net::info_field(info, "valkey_version").empty();
  const std::string version(net::info_field(info, valkey ? "valkey_version" : "redis_version"));
  if (version.empty() || !net::info_field(info, "guccho_version").empty()) return rdb::Flavor::kRedis;
  if (parse_version(version) < (valkey ? kFirstValkey : kFirstRedis)) {
    return fail(std::string("the target is ") + (valkey ? "Valkey " : "Redis ") + version);
  }
  return valkey ? rdb::Flavor::kValkey : rdb::Flavor::kRedis;
}

}  // namespace guccho::migration
