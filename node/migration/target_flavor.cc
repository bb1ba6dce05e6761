// Reading a server's kind and version from its INFO.
#include "node/migration/target_flavor.h"

#include <charconv>
#include <map>
#include <utility>

#include "node/rdb/dump.h"

namespace guccho::migration {
namespace {

using Version = std::pair<int, int>;
constexpr Version kFirstRedis{7, 4};
constexpr Version kFirstValkey{9, 0};
constexpr size_t kMostInfoBytes = size_t{64} << 10;

Version parse_version(std::string_view text) {
  Version version;
  const char* dot = std::from_chars(text.begin(), text.end(), version.first).ptr;
  if (dot != text.end()) std::from_chars(dot + 1, text.end(), version.second);
  return version;
}

// Empty when the target refuses the question.
Result<std::map<std::string, std::string>> ask_info(net::Dialogue& target) {
  std::map<std::string, std::string> fields;
  std::string line;
  if (!target.write("*2\r\n$4\r\nINFO\r\n$6\r\nserver\r\n") || !target.read_line(line) || !line.starts_with('$'))
    return fields;
  size_t size = 0;
  std::from_chars(line.data() + 1, line.data() + line.size(), size);
  if (size > kMostInfoBytes) return fail("the target's INFO is too long");
  for (size_t taken = 0; taken <= size && target.read_line(line); taken += line.size() + 2) {
    if (const size_t colon = line.find(':'); colon != std::string::npos)
      fields[line.substr(0, colon)] = line.substr(colon + 1);
  }
  return fields;
}

}  // namespace

Result<rdb::Flavor> ask_flavor(net::Dialogue& target) {
  auto info = ask_info(target);
  if (!info) return std::unexpected(info.error());
  const bool valkey = info->contains("valkey_version");
  const std::string& version = (*info)[valkey ? "valkey_version" : "redis_version"];
  if (version.empty() || info->contains("guccho_version")) return rdb::Flavor::kRedis;
  if (parse_version(version) < (valkey ? kFirstValkey : kFirstRedis)) {
    return fail(std::string("the target is ") + (valkey ? "Valkey " : "Redis ") + version);
  }
  return valkey ? rdb::Flavor::kValkey : rdb::Flavor::kRedis;
}

}  // namespace guccho::migration
