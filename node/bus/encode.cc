// Message -> bytes.
#include <algorithm>
#include <cstring>

#include "node/bus/codec.h"
#include "node/bus/wire.h"

namespace guccho::bus {
namespace {

template <size_t N>
void put_text(char (&field)[N], std::string_view text) {
  std::memset(field, 0, N);
  std::memcpy(field, text.data(), std::min(text.size(), N - 1));
}

void put_name(char (&field)[wire::kNameLength], const NodeId& id) {
  std::memcpy(field, id.view().data(), wire::kNameLength);
}

// "No node" is zero bytes on the wire.
void put_optional_name(char (&field)[wire::kNameLength], const NodeId& id) {
  if (id.is_null()) {
    std::memset(field, 0, sizeof(field));
  } else {
    put_name(field, id);
  }
}

void put_slots(uint8_t (&field)[2048], const SlotSet* slots) {
  if (slots != nullptr) slots->to_bytes(std::span<uint8_t, SlotSet::kBytes>(field));
}

template <class T>
void append(std::string& out, const T& pod) {
  out.append(reinterpret_cast<const char*>(&pod), sizeof(pod));
}

// Appends extensions and counts them.
class ExtensionWriter {
 public:
  explicit ExtensionWriter(std::string& out) : out_(out) {}

  void add(wire::ExtensionType type, std::string_view data) {
    const size_t padded = (data.size() + 7) / 8 * 8;
    wire::Extension head{};
    head.length.set(static_cast<uint32_t>(sizeof(head) + padded));
    head.type.set(type);
    append(out_, head);
    out_.append(data);
    out_.append(padded - data.size(), '\0');
    ++count_;
  }
  // With its terminating zero, which Redis reads up to.
  void add_text(wire::ExtensionType type, const std::string& text) { add(type, {text.c_str(), text.size() + 1}); }
  uint16_t count() const { return count_; }

 private:
  std::string& out_;
  uint16_t count_ = 0;
};

template <class T>
std::string_view bytes_of(const T& pod) {
  return {reinterpret_cast<const char*>(&pod), sizeof(pod)};
}

std::string encode_voters(const VoterList& list) {
  std::string out;
  wire::Voters head{};
  head.version.set(list.version);
  put_optional_name(head.founder, list.founder);
  head.primaries = list.primaries ? 1 : 0;
  head.flags = static_cast<uint8_t>((list.chosen ? 1 : 0) | (list.joint ? 2 : 0));
  head.count.set(static_cast<uint16_t>(list.voters.size()));
  append(out, head);
  for (const NodeId& id : list.voters) out.append(id.view());
  return out;
}

std::string encode_generation(const GenerationInfo& info) {
  wire::Generation g{};
  g.generation.set(info.generation.value);
  g.base.set(info.base.value);
  g.held_generation.set(info.held_generation.value);
  put_optional_name(g.held_source, info.held_source);
  put_optional_name(g.candidate, info.candidate);
  g.flags = static_cast<uint8_t>((info.awaiting_takeover ? 1 : 0) | (info.loss_accepted ? 2 : 0) |
                                 (info.held_partial ? 4 : 0) | (info.receiving ? 8 : 0) | (info.keeps_roster ? 16 : 0) |
                                 (info.names_non_member ? 32 : 0) | (info.files_fail ? 64 : 0));
  std::string out(bytes_of(g));
  const auto append_number = [&out](uint64_t value) {
    wire::Be64 number{};
    number.set(value);
    append(out, number);
  };
  if (info.boot != 0 || info.kernel != 0) append_number(info.boot);
  if (info.kernel != 0) append_number(info.kernel);
  return out;
}

void append_history(std::string& out, const timelines::TimelineHistory& history) {
  wire::History head{};
  head.root.set(history.root.value);
  head.epoch.set(history.epoch.value);
  head.last_write.set(static_cast<uint64_t>(history.last_write.value));
  head.end.set(static_cast<uint64_t>(history.end.value));
  head.timelines = static_cast<uint8_t>(history.timelines.size());
  append(out, head);
  for (const timelines::Timeline& timeline : history.timelines) {
    wire::Timeline w{};
    w.name.set(timeline.name.value);
    w.start.set(static_cast<uint64_t>(timeline.start.value));
    append(out, w);
  }
}

std::string encode_history_info(const HistoryInfo& info) {
  wire::HistoryInfo w{};
  w.root.set(info.root.name.value);
  w.root_version.set(info.root.version);
  w.move_target.set(info.move_target);
  w.receivers_primary.set(info.receivers_primary);
  w.receivers_root.set(info.receivers_root.name.value);
  w.receivers_root_version.set(info.receivers_root.version);
  w.flags = static_cast<uint8_t>((info.is_loading ? 1 : 0) | (info.has_complete_files ? 2 : 0));
  std::string out(bytes_of(w));
  append_history(out, info.copy);
  return out;
}

wire::ClientAddress encode_client(const ClientAddress& a) {
  wire::ClientAddress w{};
  put_text(w.ipv4, a.ipv4);
  put_text(w.ipv6, a.ipv6);
  w.port.set(a.port);
  w.tls_port.set(a.tls_port);
  return w;
}

// Valkey keeps the addresses in its nodes.conf, so it gets no host name in the place of one.
void add_valkey_address(ExtensionWriter& writer, const ClientAddress& a) {
  if (!a.ipv4.empty() && a.ipv4.find_first_not_of("0123456789.") == std::string::npos)
    writer.add_text(wire::kExtClientIpv4, a.ipv4);
  if (a.ipv6.contains(':')) writer.add_text(wire::kExtClientIpv6, a.ipv6);
  for (const auto& [type, port] : {std::pair{wire::kExtClientPort, a.port}, {wire::kExtClientTlsPort, a.tls_port}}) {
    wire::Be16 number{};
    number.set(port);
    if (port != 0) writer.add(type, bytes_of(number));
  }
}

uint16_t append_extensions(std::string& out, const Extensions& e) {
  ExtensionWriter writer(out);
  if (e.hostname) writer.add_text(wire::kExtHostname, *e.hostname);
  if (e.human_name) writer.add_text(wire::kExtHumanName, *e.human_name);
  if (e.valkey_client_address) add_valkey_address(writer, *e.valkey_client_address);
  if (e.zone) writer.add_text(wire::kExtZone, *e.zone);
  for (const ForgottenNode& f : e.forgotten) {
    wire::Forgotten w{};
    put_name(w.name, f.id);
    w.ttl.set(f.ttl_s);
    writer.add(wire::kExtForgotten, bytes_of(w));
  }
  if (e.shard_id) writer.add(wire::kExtShardId, e.shard_id->view());
  if (e.generation) writer.add(wire::kExtGeneration, encode_generation(*e.generation));
  if (e.client_address) writer.add(wire::kExtClientAddress, bytes_of(encode_client(*e.client_address)));
  if (e.voters) writer.add(wire::kExtVoters, encode_voters(*e.voters));
  if (e.placement)
    writer.add_text(wire::kExtPlacement, (e.placement->wants_classic ? '\1' : '\0') + e.placement->machine);
  if (e.digests) {
    wire::Digests w{};
    w.members.set(e.digests->members);
    w.state.set(e.digests->state);
    writer.add(wire::kExtDigests, bytes_of(w));
  }
  if (e.history) writer.add(wire::kExtHistory, encode_history_info(*e.history));
  return writer.count();
}

void append_gossip(std::string& out, const Gossip& g) {
  wire::Gossip w{};
  put_name(w.name, g.id);
  w.ping_sent.set(g.ping_sent_s);
  w.pong_received.set(g.pong_received_s);
  put_text(w.ip, g.ip);
  w.port.set(g.port);
  w.bus_port.set(g.bus_port);
  w.flags.set(g.flags);
  w.plain_port.set(g.plain_port);
  append(out, w);
}

wire::Header encode_header(const Header& h) {
  wire::Header w{};
  std::memcpy(w.signature, wire::kSignature, sizeof(w.signature));
  w.version.set(wire::kVersion);
  w.port.set(h.port);
  w.type.set(static_cast<uint16_t>(h.type));
  w.current_epoch.set(h.current_epoch.value);
  w.config_epoch.set(h.config_epoch.value);
  w.offset.set(static_cast<uint64_t>(h.offset.value));
  put_name(w.sender, h.sender);
  put_slots(w.slots, h.slots.get());
  put_optional_name(w.primary, h.primary.value_or(NodeId()));
  put_text(w.ip, h.ip);
  w.plain_port.set(h.plain_port);
  w.bus_port.set(h.bus_port);
  w.flags.set(h.flags);
  w.state = h.cluster_ok ? 0 : 1;
  w.message_flags[0] = h.message_flags;
  if (h.own) {
    std::memcpy(w.own_mark, wire::kOwnMark, sizeof(w.own_mark));
    w.own_dialect = wire::kOwnDialect;
    w.own_release[0] = h.own->release.major;
    w.own_release[1] = h.own->release.minor;
    w.own_release[2] = h.own->release.patch;
    w.own_electorate_tag.set(h.own->electorate_tag);
    w.own_electorate_digest.set(h.own->electorate_digest);
    w.own_duration.set(*h.own.*OwnHeader::duration_in(h.type));
    w.own_incarnation.set(h.own->incarnation);
    w.own_admission = static_cast<uint8_t>((h.own->rejects_incarnation ? 1 : 0) | (h.own->knows_all_owners ? 2 : 0) |
                                           (h.own->disputes_slots ? 4 : 0));
    w.own_flags = static_cast<uint8_t>(
        (h.own->list_accepted ? 1 : 0) | (h.own->by_list ? 2 : 0) | (h.own->meant ? 4 : 0) | (h.own->unsure ? 8 : 0) |
        (h.own->in_handshake ? 16 : 0) | (h.own->has_data ? 32 : 0) | (h.own->has_databases ? 64 : 0) |
        (h.own->stands ? 128 : 0));
  }
  return w;
}

void append_ranges(std::string& out, const std::vector<SlotRange>& ranges) {
  wire::Be16 count{};
  count.set(static_cast<uint16_t>(ranges.size()));
  append(out, count);
  for (const SlotRange& range : ranges) {
    wire::Range w{};
    w.first.set(range.first.value);
    w.last.set(range.last.value);
    append(out, w);
  }
}

void append_claim(std::string& out, const Claim& claim) {
  wire::Claim w{};
  put_optional_name(w.from, claim.from);
  put_optional_name(w.to, claim.to);
  w.epoch.set(claim.epoch.value);
  w.kept_epoch.set(claim.kept_epoch.value);
  append(out, w);
  append_ranges(out, claim.moved);
  append_ranges(out, claim.kept);
}

void append_ledger(std::string& out, const Ledger& ledger) {
  for (const UpdateBody& owner : ledger.owners) {
    wire::Owner w{};
    put_name(w.name, owner.node);
    w.config_epoch.set(owner.config_epoch.value);
    append(out, w);
    append_ranges(out, owner.slots != nullptr ? owner.slots->ranges() : std::vector<SlotRange>());
  }
  for (const Claim& claim : ledger.claims) append_claim(out, claim);
  for (const OpenVote& vote : ledger.votes) {
    wire::OpenVote w{};
    put_name(w.candidate, vote.candidate);
    put_name(w.primary, vote.primary);
    w.epoch.set(vote.epoch.value);
    append(out, w);
  }
}

void append_rosters(std::string& out, const std::vector<Roster>& rosters, const Standing& standing) {
  wire::RosterHead head{};
  head.boot.set(standing.boot);
  head.accepts_loss = standing.accepts_loss ? 1 : 0;
  head.rosters.set(static_cast<uint16_t>(rosters.size()));
  append(out, head);
  for (const Roster& roster : rosters) {
    wire::Roster w{};
    put_name(w.primary, roster.primary);
    w.epoch.set(roster.epoch.value);
    w.number.set(roster.number);
    w.binds = roster.binds ? 1 : 0;
    w.members.set(static_cast<uint16_t>(roster.members.size()));
    append(out, w);
    for (const Roster::Entry& member : roster.members) {
      wire::RosterMember m{};
      put_name(m.name, member.node);
      m.boot.set(member.boot);
      append(out, m);
    }
  }
}

// Appends the body; sets count and extensions in the header.
struct BodyWriter {
  std::string& out;
  wire::Header& header;

  void operator()(const EmptyBody&) {}
  void operator()(const PingBody& body) {
    for (const Gossip& g : body.gossip) append_gossip(out, g);
    header.count.set(static_cast<uint16_t>(body.gossip.size()));
    header.extensions.set(append_extensions(out, body.extensions));
    if (!body.extensions.empty()) header.message_flags[0] |= kMessageExtensions;
  }
  void operator()(const FailBody& body) { out.append(body.failed.view()); }
  void operator()(const PublishBody& body) {
    wire::Publish w{};
    w.channel_length.set(static_cast<uint32_t>(body.channel.size()));
    w.message_length.set(static_cast<uint32_t>(body.message.size()));
    append(out, w);
    out += body.channel;
    out += body.message;
    header.count.set(1);  // as Redis does
  }
  void operator()(const UpdateBody& body) {
    wire::Update w{};
    w.config_epoch.set(body.config_epoch.value);
    put_name(w.name, body.node);
    put_slots(w.slots, body.slots.get());
    append(out, w);
  }
  void operator()(const ModuleBody& body) {
    wire::Module w{};
    w.module_id.set(body.module_id);
    w.length.set(static_cast<uint32_t>(body.payload.size()));
    w.type = body.type;
    append(out, w);
    out += body.payload;
  }
  void operator()(const ElectorateBody& body) {
    wire::Electorate w{};
    w.step = static_cast<uint8_t>(body.step);
    w.version.set(body.version);
    put_optional_name(w.founder, body.founder);
    w.ballot_round.set(body.ballot_round);
    put_optional_name(w.ballot_node, body.ballot_node);
    w.accepted_round.set(body.accepted_round);
    put_optional_name(w.accepted_node, body.accepted_node);
    append(out, w);
    out += encode_voters(body.value);
  }
  void operator()(const ClaimBody& body) {
    wire::ClaimHead w{};
    w.step = static_cast<uint8_t>(body.step);
    w.owners.set(static_cast<uint16_t>(body.ledger.owners.size()));
    w.claims.set(static_cast<uint16_t>(body.ledger.claims.size()));
    w.votes.set(static_cast<uint16_t>(body.ledger.votes.size()));
    append(out, w);
    append_claim(out, body.claim);
    append_ledger(out, body.ledger);
    if (!body.ledger.rosters.empty() || body.standing != Standing() || body.witness) {
      append_rosters(out, body.ledger.rosters, body.standing);
    }
    if (!body.witness) return;
    wire::Be64 age{};
    age.set(static_cast<uint64_t>(body.witness->age.count()));
    append(out, age);
    append_history(out, body.witness->primary);
  }
};

}  // namespace

std::string encode(const Message& message) {
  wire::Header header = encode_header(message.header);
  std::string out(sizeof(header), '\0');
  std::visit(BodyWriter{.out = out, .header = header}, message.body);
  header.total_length.set(static_cast<uint32_t>(out.size()));
  std::memcpy(out.data(), &header, sizeof(header));
  return out;
}

}  // namespace guccho::bus
