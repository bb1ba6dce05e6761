// Reading MOVED, ASK and their like.
#include "node/runtime/router/links/router_reply.h"

#include <algorithm>
#include <array>
#include <charconv>

#include "node/commands/part.h"
#include "node/resp/reply_reader.h"

namespace guccho::runtime {
namespace {

constexpr std::array<std::string_view, 5> kNotNowCodes = {"CLUSTERDOWN", "LOADING", "MASTERDOWN", "READONLY",
                                                          "TRYAGAIN"};

bool at_address(const cluster::NodeView& node, std::string_view host, uint16_t port) {
  const bool by_client_port = (node.client.port != 0 && port == node.client.port) ||
                              (node.client.tls_port != 0 && port == node.client.tls_port);
  const bool by_port = (node.tcp_port != 0 && port == node.tcp_port) || (node.tls_port != 0 && port == node.tls_port);
  if (!by_port && !by_client_port) return false;
  return host == node.ip || host == node.client.ipv4 || host == node.client.ipv6 ||
         (!node.hostname.empty() && host == node.hostname);
}

}  // namespace

RefusalReply read_refusal(std::string_view reply) {
  if (reply.size() < 3 || reply.front() != '-') return {};
  const std::string_view text = reply.substr(1, reply.size() - 3);
  const std::string_view code = text.substr(0, text.find(' '));
  if (std::ranges::find(kNotNowCodes, code) != kNotNowCodes.end()) return {.kind = RefusalKind::kNotNow};
  // A node's answer to those who waited when it stopped being a primary; CLIENT UNBLOCK has other words.
  if (text.starts_with("UNBLOCKED force unblock")) return {.kind = RefusalKind::kNotNow};
  const bool moved = code == "MOVED";
  if (!moved && code != "ASK") return {};
  // "MOVED 3999 127.0.0.1:6381"; an IPv6 address has colons of its own.
  const size_t address = text.rfind(' ');
  const size_t colon = text.rfind(':');
  if (address == code.size() || colon == std::string_view::npos || colon < address)
    return {.kind = RefusalKind::kNotNow};
  RefusalReply refusal{.kind = moved ? RefusalKind::kMoved : RefusalKind::kAsk,
                       .host = text.substr(address + 1, colon - address - 1)};
  const char* const end = text.data() + text.size();
  const auto [last, error] = std::from_chars(text.data() + colon + 1, end, refusal.port);
  if (error != std::errc() || last != end || refusal.port == 0) return {.kind = RefusalKind::kNotNow};
  return refusal;
}

std::string abort_reason(std::string_view exec_reply, std::string_view queueing_error) {
  constexpr std::string_view kBecause = "-EXECABORT Transaction discarded because of: ";
  if (!exec_reply.starts_with("-EXECABORT")) return {};
  if (!queueing_error.empty()) return std::string(queueing_error);
  if (!exec_reply.starts_with(kBecause)) return {};
  return "-" + std::string(exec_reply.substr(kBecause.size()));
}

std::string_view without_abort(std::string_view error) {
  constexpr std::string_view kBefore = "EXECABORT Transaction discarded because of: ";
  return error.substr(error.starts_with(kBefore) ? kBefore.size() : 0);
}

std::optional<Slot> locked_slot_in(std::string_view reply) {
  for (const std::string_view before : {commands::kSlotLocked, commands::kScriptSpans}) {
    if (!reply.substr(1).starts_with(before)) continue;
    const std::string_view rest = reply.substr(1 + before.size());
    if (const Result<Slot> slot = parse_slot(rest.substr(0, rest.find_first_of(".\r")))) return *slot;
  }
  return std::nullopt;
}

bool is_contention(std::string_view reply) {
  if (!reply.starts_with('-') || reply.contains(commands::kInDoubt)) return false;
  return reply.substr(1).starts_with(commands::kSlotLocked) || reply.substr(1).starts_with(commands::kLockBusy);
}

const cluster::NodeView* named_node(const cluster::View& view, const RefusalReply& refusal,
                                    const cluster::NodeView* asked) {
  std::string_view host = refusal.host;
  // "?" stands for a host name that is not known; then, as with none, the host is the one that was asked.
  if (host.empty() || host == "?") {
    if (asked == nullptr) return nullptr;
    host = asked->ip;
  }
  if (host.empty()) return nullptr;
  for (const cluster::NodeView& node : view.nodes) {
    if (at_address(node, host, refusal.port)) return &node;
  }
  return nullptr;
}

std::optional<int64_t> bytes_behind(std::string_view of_replica, std::string_view of_primary) {
  resp::Elements replica(of_replica);
  resp::Elements primary(of_primary);
  if (replica.next() != primary.next()) return std::nullopt;
  return std::max<int64_t>(resp::integer_of(primary.next()) - resp::integer_of(replica.next()), 0);
}

uint64_t client_id_in(std::string_view hello_reply) {
  constexpr std::string_view kField = "$2\r\nid\r\n:";
  const size_t at = hello_reply.find(kField);
  uint64_t id = 0;
  if (at == std::string_view::npos) return id;
  const char* const from = hello_reply.data() + at + kField.size();
  std::from_chars(from, hello_reply.data() + hello_reply.size(), id);
  return id;
}

}  // namespace guccho::runtime
