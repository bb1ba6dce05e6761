// The texts of the errors that a router tells apart.
#include "node/runtime/router/links/router_reply.h"

#include <algorithm>
#include <array>
#include <charconv>

#include "node/commands/part.h"
#include "node/resp/reply_reader.h"
#include "node/routing/cross_slot.h"
#include "node/runtime/state/tentative.h"

namespace guccho::runtime {
namespace {

// The first entry counts that has the error's first words.
constexpr auto kFaults = std::to_array<std::pair<std::string_view, Fault>>({
    {"MOVED", Fault::kMoved},
    {"ASK", Fault::kAsk},
    {commands::kSlotLocked, Fault::kSlotLocked},
    {commands::kLockBusy, Fault::kLockBusy},
    {commands::kLockPaused, Fault::kPaused},
    {commands::kScriptSpans, Fault::kScriptSpans},
    {commands::kBehindFailure, Fault::kBehindFailure},
    {"TRYAGAIN Multiple keys", Fault::kKeysMoving},
    {"TRYAGAIN", Fault::kNotNow},
    {"MASTERDOWN", Fault::kNotNow},
    {"READONLY", Fault::kNotNow},
    {"CLUSTERDOWN", Fault::kClusterDown},
    {"LOADING", Fault::kLoading},
    {"UNBLOCKED force unblock", Fault::kUnblocked},  // CLIENT UNBLOCK has other words
    {"ERR max number of clients", Fault::kTooManyClients},
    {"ERR No such user", Fault::kNoSuchUser},
    {"ERR WAIT cannot be used with replica instances", Fault::kIsReplica},
    {"ERR WAITAOF cannot be used with replica instances", Fault::kIsReplica},
    {"ERR", Fault::kGeneric},
    {"BUSY", Fault::kBusy},
    {"NOTBUSY", Fault::kNotBusy},
    {"NOAUTH", Fault::kNoLogin},
    {"WRONGPASS", Fault::kNoLogin},
    {"NOPERM", Fault::kNoRights},
    {"NOGROUP", Fault::kNoGroup},
    {"BUSYKEY", Fault::kKeyExists},
    {"UNCERTAIN", Fault::kUncertain},
    {commands::kLockEnded, Fault::kLockEnded},
    {commands::kWouldWake, Fault::kWouldWake},
    {commands::kOtherServer, Fault::kOtherServer},
    {"CROSSSLOT", Fault::kCrossSlot},
    {kNoRoomForJournal, Fault::kJournalFull},
    {kReplyTooLarge.substr(1, kReplyTooLarge.size() - 3), Fault::kReplyTooLarge},
    {"OOM", Fault::kNoMemory},
});

bool begins_with_words(std::string_view text, std::string_view words) {
  if (!text.starts_with(words)) return false;
  return text.size() == words.size() || words.ends_with(' ') || text[words.size()] == ' ' || text[words.size()] == '.';
}

bool at_address(const cluster::NodeView& node, std::string_view host, uint16_t port) {
  const bool by_client_port = (node.client.port != 0 && port == node.client.port) ||
                              (node.client.tls_port != 0 && port == node.client.tls_port);
  const bool by_port = (node.tcp_port != 0 && port == node.tcp_port) || (node.tls_port != 0 && port == node.tls_port);
  if (!by_port && !by_client_port) return false;
  return host == node.ip || host == node.client.ipv4 || host == node.client.ipv6 ||
         (!node.hostname.empty() && host == node.hostname);
}

}  // namespace

Fault fault_of_error(std::string_view error) {
  const auto* const found = std::ranges::find_if(kFaults, [error](const auto& entry) { return begins_with_words(error, entry.first); });
  const Fault fault = found != kFaults.end() ? found->second : Fault::kOther;
  if (is_contention(fault) && error.contains(commands::kInDoubt)) return Fault::kInDoubt;
  return fault == Fault::kCrossSlot && routing::is_about_primaries(error) ? Fault::kKeysApart : fault;
}

// "MOVED 3999 127.0.0.1:6381"; an IPv6 address has colons of its own.
std::optional<Redirection> redirection_in(std::string_view reply) {
  const std::string_view text = resp::text_of(reply);
  const size_t address = text.rfind(' ');
  const size_t colon = text.rfind(':');
  if (address == text.find(' ') || colon == std::string_view::npos || colon < address) return std::nullopt;
  Redirection named{.host = text.substr(address + 1, colon - address - 1)};
  const auto [last, error] = std::from_chars(text.begin() + colon + 1, text.end(), named.port);
  return error == std::errc() && last == text.end() && named.port != 0 ? std::optional(named) : std::nullopt;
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

const cluster::NodeView* named_node(const cluster::View& view, const Redirection& refusal,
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
