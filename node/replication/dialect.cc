// Which requests are newer than Redis 7.0, and which replicas are.
#include "node/replication/dialect.h"

#include <algorithm>

#include "node/commands/text.h"
#include "node/rdb/dump.h"

namespace guccho::replication {

namespace {

bool is_at(const cluster::NodeView& n, std::string_view ip, uint16_t port) {
  return n.ip == ip && port != 0 && (n.tcp_port == port || n.tls_port == port);
}

}  // namespace

bool is_older_member(const ReplicaHello& hello, std::string_view ip, const cluster::View& view) {
  return std::ranges::any_of(view.nodes,
                             [&](const auto& n) { return n.is_older() && is_at(n, ip, hello.listening_port); });
}

bool knows_field_expiry(const ReplicaHello& hello, std::string_view ip, const cluster::View& view,
                        const config::Config& config) {
  constexpr int kFirstValkey = 9;
  // Who only takes the data set sees its RDB version.
  if (hello.rdb_only || hello.can_field_expiry) return true;
  if (hello.major_version != 0) return hello.major_version >= kFirstValkey;
  if (config.repl_assume_field_expiry) return true;
  // Earlier versions of ours tell nothing on this link.
  return std::ranges::any_of(
      view.nodes, [&](const cluster::NodeView& n) { return n.is_guccho() && is_at(n, ip, hello.listening_port); });
}

bool LogDialect::is_newer(std::span<const std::string_view> request) {
  constexpr size_t kPayload = 3;
  const auto is = [&](std::string_view name) { return commands::equals_ignore_case(name, request[0]); };
  if (is("restore") || is("restore-asking")) return request.size() > kPayload && rdb::is_newer(request[kPayload]);
  return is("hpexpireat") || is("hpersist") || is("hsetex");
}

}  // namespace guccho::replication
