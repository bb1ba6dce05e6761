// Reading CLUSTER NODES.
#include "operator/transfer/client/topology.h"

#include <fmt/format.h>

#include <algorithm>

#include "node/resp/reply_reader.h"

namespace guccho::transfer {
namespace {

// Takes the text up to the separator off the front.
std::string_view take_until(std::string_view& text, char separator) {
  const std::string_view head = text.substr(0, text.find(separator));
  text.remove_prefix(std::min(text.size(), head.size() + 1));
  return head;
}

Status add_range(std::string_view text, SlotSet& slots) {
  const Result<Slot> first = parse_slot(take_until(text, '-'));
  const Result<Slot> last = text.empty() ? first : parse_slot(text);
  if (!first || !last || *first > *last) return fail("a range of slots cannot be read");
  slots.insert({*first, *last});
  return {};
}

// "ID IP:PORT@BUS[,HOSTNAME[,...]] FLAGS PRIMARY PING PONG EPOCH LINK SLOTS...". Nothing: it is no member yet.
Result<std::optional<ListedNode>> parse_member(std::string_view line) {
  ListedNode out{.id = std::string(take_until(line, ' '))};
  std::string_view names = take_until(line, ' ');
  std::string_view ports = take_until(names, ',');
  const std::string_view address = take_until(ports, '@');
  const size_t colon = address.rfind(':');
  if (out.id.empty() || colon == address.npos) return fail("a line cannot be read");
  out.address = {std::string(address.substr(0, colon)), static_cast<uint16_t>(number_in(address.substr(colon + 1)))};
  out.host_name = take_until(names, ',');
  for (std::string_view flags = take_until(line, ' '); !flags.empty();) {
    const std::string_view flag = take_until(flags, ',');
    if (flag == "handshake") return std::nullopt;
    out.is_myself |= flag == "myself";
    out.is_primary |= flag == "master";
    out.has_failed |= flag == "fail";
  }
  out.primary = take_until(line, ' ');
  for (int skipped = 0; skipped < 4; ++skipped) take_until(line, ' ');
  while (!line.empty()) {
    const std::string_view range = take_until(line, ' ');
    if (range.starts_with('[')) {
      const Result<Slot> slot = parse_slot(range.substr(1, range.find('-') - 1));
      if (slot && range.contains("->-")) out.leaving.insert(*slot);
    } else if (const Status added = add_range(range, out.slots); !added) {
      return std::unexpected(added.error());
    }
  }
  return out;
}

// For a server that has refused CLUSTER NODES.
Result<Topology> as_single_server(Connection& node, const Address& asked, const Error& refusal) {
  const Result<std::string_view> reply = node.call({"INFO"});
  if (node.is_broken()) return std::unexpected(reply.error());
  const std::string_view info = reply.value_or("");
  if (info_field(info, "cluster_enabled") == "1" || (!reply && is_reply(refusal, "NOPERM")))
    return std::unexpected(refusal);
  if (!info_field(info, "sentinel_masters").empty()) {
    const std::string_view first = info_field(info, "master0");
    return fail(fmt::format("{} is a Sentinel, which has no keys. Name the primary that it watches{}{}", node.name(),
                            first.empty() ? "" : ": ", first.substr(0, first.find(",slaves"))));
  }
  Topology out{{{.address = asked, .is_myself = true, .is_primary = true, .slots = all_slots()}}};
  // A node of ours that runs alone tells its ID also to a user who may not send CLUSTER INTAKE. A router port does not.
  if (info_field(info, "server_name") == "guccho") {
    const Result<std::string_view> id = node.call({"CLUSTER", "MYID"});
    if (id) out.members[0].id = resp::text_of(*id);
    if (node.is_broken()) return std::unexpected(id.error());
  }
  return out;
}

}  // namespace

SlotSet all_slots() {
  return SlotSet::where([](Slot) { return true; });
}

Result<SlotSet> parse_slots(std::string_view text) {
  SlotSet out;
  while (!text.empty()) {
    if (const Status added = add_range(take_until(text, ' '), out); !added) return std::unexpected(added.error());
  }
  return out;
}

NodeIds Topology::node_ids() const {
  NodeIds ids;
  for (const ListedNode& member : members) ids.insert(member.id);
  return ids;
}

const ListedNode& Topology::myself() const {
  return *std::ranges::find_if(members, &ListedNode::is_myself);
}

std::vector<ListedNode> Topology::owners() const {
  std::vector<ListedNode> out = members;
  std::erase_if(out, [](const ListedNode& member) { return !member.is_primary || member.slots.empty(); });
  std::ranges::sort(out, {}, [](const ListedNode& member) { return member.slots.ranges().front().first; });
  return out;
}

Result<Topology> parse_topology(std::string_view text, const Address& asked) {
  Topology out;
  while (!text.empty()) {
    std::string_view line = take_until(text, '\n');
    if (line.ends_with('\r')) line.remove_suffix(1);
    Result<std::optional<ListedNode>> member = parse_member(line);
    if (!member) return fail(fmt::format("{}: CLUSTER NODES: {}", asked.str(), member.error().text));
    if (!*member) continue;
    ListedNode& added = out.members.emplace_back(std::move(**member));
    if (added.is_myself && added.address.host.empty()) added.address.host = asked.host;
  }
  // A node of ours that runs alone serves all slots, and shows none while it is empty.
  out.is_bare = out.members.size() == 1 && out.members[0].slots.empty();
  if (out.is_bare) out.members[0].slots = all_slots();
  if (std::ranges::count_if(out.members, &ListedNode::is_myself) == 1) return out;
  return fail(fmt::format("{}: CLUSTER NODES does not name the node itself", asked.str()));
}

Result<Topology> ask_topology(Connection& node, const Address& asked) {
  Result<std::string_view> nodes = node.call({"CLUSTER", "NODES"});
  if (!nodes && (is_reply(nodes.error(), "ERR") || is_reply(nodes.error(), "NOPERM"))) {
    const Error refusal = nodes.error();
    if (is_reply(refusal, "ERR max number of clients")) return std::unexpected(refusal);
    // Our router port and a node alone pose as a single server to all other questions.
    nodes = node.call({"CLUSTER", "INTAKE", "NODES"});
    if (!nodes && !node.is_broken()) return as_single_server(node, asked, refusal);
  }
  if (!nodes) return std::unexpected(nodes.error());
  return parse_topology(resp::text_of(*nodes), asked);
}

}  // namespace guccho::transfer
