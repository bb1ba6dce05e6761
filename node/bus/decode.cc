// Bytes -> Message, refusing whatever does not add up.
#include <algorithm>
#include <cstring>

#include "node/bus/codec.h"
#include "node/bus/wire.h"

namespace guccho::bus {
namespace {

// Redis limits host names to 255 characters.
constexpr size_t kMaxHostname = 255;

// Thrown inside this file only: decode() turns it into its result. A parser of nested parts stays readable this way.
struct Refused {
  Reject reason;
};

[[noreturn]] void refuse(Reject reason) {
  throw Refused{reason};
}

// Takes parts off the front of a byte range; running out is refused with the given reason.
class Reader {
 public:
  explicit Reader(std::string_view bytes) : rest_(bytes) {}

  std::string_view take(size_t n, Reject reason) {
    if (rest_.size() < n) refuse(reason);
    const std::string_view out = rest_.substr(0, n);
    rest_.remove_prefix(n);
    return out;
  }
  template <class T>
  T pod(Reject reason) {
    T out;
    std::memcpy(&out, take(sizeof(T), reason).data(), sizeof(T));
    return out;
  }
  size_t left() const { return rest_.size(); }

 private:
  std::string_view rest_;
};

NodeId get_name(const char (&field)[wire::kNameLength]) {
  const auto id = NodeId::parse(std::string_view(field, wire::kNameLength));
  if (!id) refuse(Reject::kBadName);
  return *id;
}

// Zero bytes mean "no node".
NodeId get_optional_name(const char (&field)[wire::kNameLength]) {
  if (std::all_of(std::begin(field), std::end(field), [](char c) { return c == '\0'; })) return NodeId();
  return get_name(field);
}

bool is_alnum(char c) {
  return (c >= '0' && c <= '9') || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
}

// An address of the wire is text that goes into nodes.conf and replies: only the characters of addresses may pass.
std::string get_ip(const char (&field)[wire::kIpLength]) {
  const size_t length = strnlen(field, sizeof(field));
  if (length == sizeof(field)) refuse(Reject::kBadAddress);
  const std::string_view text(field, length);
  const auto ok = [](char c) { return is_alnum(c) || c == '.' || c == ':' || c == '-' || c == '_' || c == '%'; };
  if (!std::all_of(text.begin(), text.end(), ok)) refuse(Reject::kBadAddress);
  return std::string(text);
}

std::shared_ptr<const SlotSet> get_slots(const uint8_t (&field)[2048]) {
  auto slots = std::make_shared<SlotSet>(SlotSet::from_bytes(std::span<const uint8_t, SlotSet::kBytes>(field)));
  if (slots->empty()) return nullptr;
  return slots;
}

Gossip decode_gossip(const wire::Gossip& w) {
  return {.id = get_name(w.name),
          .ping_sent_s = w.ping_sent.get(),
          .pong_received_s = w.pong_received.get(),
          .ip = get_ip(w.ip),
          .port = w.port.get(),
          .bus_port = w.bus_port.get(),
          .flags = w.flags.get(),
          .plain_port = w.plain_port.get()};
}

bool is_hostname(std::string_view text) {
  const auto ok = [](char c) { return is_alnum(c) || c == '.' || c == '-' || c == '_'; };
  return text.size() <= kMaxHostname && std::all_of(text.begin(), text.end(), ok);
}

// Zero-terminated text, host name characters only.
std::string decode_hostname(std::string_view data) {
  const size_t length = data.find('\0');
  if (length == std::string_view::npos) refuse(Reject::kBadExtension);
  const std::string_view text = data.substr(0, length);
  if (!is_hostname(text)) refuse(Reject::kBadHostname);
  return std::string(text);
}

// A name for people to read: Redis 7.2 and Valkey allow nearly any character in it ('/', spaces), and nothing depends
// on it. What we would not print is as good as not sent.
std::optional<std::string> decode_human_name(std::string_view data) {
  const std::string_view text = data.substr(0, data.find('\0'));
  if (text.size() == data.size() || !is_hostname(text)) return std::nullopt;
  return std::string(text);
}

GenerationInfo decode_generation(Reader& in) {
  const auto w = in.pod<wire::Generation>(Reject::kBadExtension);
  const auto optional_number = [&in] {
    return in.left() >= sizeof(wire::Be64) ? in.pod<wire::Be64>(Reject::kBadExtension).get() : 0;
  };
  return {.generation = DataGeneration(w.generation.get()),
          .base = DataGeneration(w.base.get()),
          .awaiting_takeover = (w.flags & 1) != 0,
          .loss_accepted = (w.flags & 2) != 0,
          .candidate = get_optional_name(w.candidate),
          .held_source = get_optional_name(w.held_source),
          .held_generation = DataGeneration(w.held_generation.get()),
          .held_partial = (w.flags & 4) != 0,
          .receiving = (w.flags & 8) != 0,
          .boot = optional_number(),
          .keeps_roster = (w.flags & 16) != 0,
          .names_non_member = (w.flags & 32) != 0,
          .files_fail = (w.flags & 64) != 0,
          .kernel = optional_number()};
}

// A history whose offsets are out of order counts as unknown.
timelines::TimelineHistory decode_history(Reader& in) {
  const auto offset = [](const wire::Be64& number) { return ReplOffset(static_cast<int64_t>(number.get())); };
  const auto head = in.pod<wire::History>(Reject::kBadExtension);
  timelines::TimelineHistory history{.root = timelines::TimelineName(head.root.get()),
                                     .epoch = ConfigEpoch(head.epoch.get()),
                                     .last_write = offset(head.last_write),
                                     .end = offset(head.end)};
  for (size_t left = head.timelines; left > 0; --left) {
    const auto w = in.pod<wire::Timeline>(Reject::kBadExtension);
    history.timelines.push_back({timelines::TimelineName(w.name.get()), offset(w.start)});
  }
  return history.is_known() && timelines::is_well_formed(history) ? history : timelines::TimelineHistory();
}

HistoryInfo decode_history_info(Reader& in) {
  using timelines::TimelineName;
  const auto w = in.pod<wire::HistoryInfo>(Reject::kBadExtension);
  return {.copy = decode_history(in),
          .is_loading = (w.flags & 1) != 0,
          .has_complete_files = (w.flags & 2) != 0,
          .root = {TimelineName(w.root.get()), w.root_version.get()},
          .move_target = w.move_target.get(),
          .receivers_primary = w.receivers_primary.get(),
          .receivers_root = {TimelineName(w.receivers_root.get()), w.receivers_root_version.get()}};
}

Witness decode_witness(Reader& in) {
  constexpr uint64_t kOldest = uint64_t{1} << 40;  // keeps sums of times in range
  const Millis age(static_cast<int64_t>(std::min(in.pod<wire::Be64>(Reject::kBadLength).get(), kOldest)));
  return {.primary = decode_history(in), .age = age};
}

VoterList decode_voters(Reader& in) {
  const auto w = in.pod<wire::Voters>(Reject::kBadVoters);
  VoterList list{.version = w.version.get(), .founder = get_optional_name(w.founder), .primaries = w.primaries != 0};
  list.chosen = (w.flags & 1) != 0;
  list.joint = (w.flags & 2) != 0;
  const size_t count = w.count.get();
  if (count > kMaxVoters || (list.joint && list.primaries)) refuse(Reject::kBadVoters);
  for (size_t i = 0; i < count; ++i) {
    const auto id = NodeId::parse(in.take(wire::kNameLength, Reject::kBadVoters));
    if (!id || (i > 0 && !(list.voters.back() < *id))) refuse(Reject::kBadVoters);
    list.voters.push_back(*id);
  }
  if (list.version != 0 && list.voters.empty()) refuse(Reject::kBadVoters);
  return list;
}

void decode_extension(uint16_t type, std::string_view data, Extensions& out) {
  Reader in(data);
  switch (type) {
    case wire::kExtHostname:
      out.hostname = decode_hostname(data);
      break;
    case wire::kExtHumanName:
      out.human_name = decode_human_name(data);
      break;
    case wire::kExtForgotten: {
      const auto w = in.pod<wire::Forgotten>(Reject::kBadExtension);
      out.forgotten.push_back({.id = get_name(w.name), .ttl_s = w.ttl.get()});
      break;
    }
    case wire::kExtShardId: {
      const auto id = NodeId::parse(in.take(wire::kNameLength, Reject::kBadExtension));
      if (!id) refuse(Reject::kBadName);
      out.shard_id = *id;
      break;
    }
    case wire::kExtGeneration:
      out.generation = decode_generation(in);
      break;
    case wire::kExtClientAddress: {
      const auto w = in.pod<wire::ClientAddress>(Reject::kBadExtension);
      out.client_address = ClientAddress{
          .ipv4 = get_ip(w.ipv4), .ipv6 = get_ip(w.ipv6), .port = w.port.get(), .tls_port = w.tls_port.get()};
      break;
    }
    case wire::kExtVoters:
      out.voters = decode_voters(in);
      break;
    case wire::kExtPlacement: {
      const auto flags = in.pod<uint8_t>(Reject::kBadExtension);
      out.placement =
          Placement{.machine = decode_human_name(data.substr(1)).value_or(""), .wants_classic = (flags & 1) != 0};
      break;
    }
    case wire::kExtDigests: {
      const auto w = in.pod<wire::Digests>(Reject::kBadExtension);
      out.digests = Digests{.members = w.members.get(), .state = w.state.get()};
      break;
    }
    case wire::kExtHistory:
      out.history = decode_history_info(in);
      break;
    default:  // of a newer Redis: skipped, as Redis skips what it does not know
      break;
  }
}

void decode_valkey_extension(uint16_t type, std::string_view data, Extensions& out) {
  if (type == wire::kExtZone) out.zone = decode_human_name(data);
  if (type < wire::kExtClientIpv4 || type > wire::kExtClientTlsPort) return;
  ClientAddress& address = out.valkey_client_address ? *out.valkey_client_address : out.valkey_client_address.emplace();
  if (type == wire::kExtClientIpv4 || type == wire::kExtClientIpv6) {
    char field[wire::kIpLength] = {};
    data.copy(field, sizeof field);
    (type == wire::kExtClientIpv4 ? address.ipv4 : address.ipv6) = get_ip(field);
  } else {
    (type == wire::kExtClientPort ? address.port : address.tls_port) =
        Reader(data).pod<wire::Be16>(Reject::kBadExtension).get();
  }
}

PingBody decode_ping(const wire::Header& header, Reader& in) {
  PingBody body;
  const size_t count = header.count.get();
  if (count * sizeof(wire::Gossip) > in.left()) refuse(Reject::kBadCount);
  body.gossip.reserve(count);
  for (size_t i = 0; i < count; ++i) body.gossip.push_back(decode_gossip(in.pod<wire::Gossip>(Reject::kBadCount)));
  // Without the flag the field is not meant, as in Redis.
  const size_t extensions = (header.message_flags[0] & kMessageExtensions) != 0 ? header.extensions.get() : 0;
  const bool as_valkey = (header.flags.get() & kFlagValkey) != 0 ||
                         std::memcmp(header.own_mark, wire::kOwnMark, sizeof(header.own_mark)) == 0;
  for (size_t i = 0; i < extensions; ++i) {
    const auto head = in.pod<wire::Extension>(Reject::kBadCount);
    const size_t length = head.length.get();
    if (length < sizeof(head) || length % 8 != 0) refuse(Reject::kBadExtension);
    const std::string_view data = in.take(length - sizeof(head), Reject::kBadExtension);
    decode_extension(head.type.get(), data, body.extensions);
    if (as_valkey) decode_valkey_extension(head.type.get(), data, body.extensions);
  }
  return body;
}

PublishBody decode_publish(Reader& in) {
  const auto w = in.pod<wire::Publish>(Reject::kBadText);
  PublishBody body;
  body.channel = in.take(w.channel_length.get(), Reject::kBadText);
  body.message = in.take(w.message_length.get(), Reject::kBadText);
  return body;
}

UpdateBody decode_update(Reader& in) {
  const auto w = in.pod<wire::Update>(Reject::kBadLength);
  return {.config_epoch = ConfigEpoch(w.config_epoch.get()), .node = get_name(w.name), .slots = get_slots(w.slots)};
}

ModuleBody decode_module(Reader& in) {
  const auto w = in.pod<wire::Module>(Reject::kBadText);
  return {.module_id = w.module_id.get(),
          .type = w.type,
          .payload = std::string(in.take(w.length.get(), Reject::kBadText))};
}

ElectorateBody decode_electorate(Reader& in) {
  const auto w = in.pod<wire::Electorate>(Reject::kBadVoters);
  if (w.step < static_cast<uint8_t>(ElectorateBody::Step::kPrepare) ||
      w.step > static_cast<uint8_t>(ElectorateBody::Step::kRefuse)) {
    refuse(Reject::kBadVoters);
  }
  ElectorateBody body{.step = static_cast<ElectorateBody::Step>(w.step),
                      .version = w.version.get(),
                      .founder = get_optional_name(w.founder),
                      .ballot_round = w.ballot_round.get(),
                      .ballot_node = get_optional_name(w.ballot_node),
                      .accepted_round = w.accepted_round.get(),
                      .accepted_node = get_optional_name(w.accepted_node)};
  body.value = decode_voters(in);
  return body;
}

// The ranges ascend and do not overlap, so a list has at most one for each slot.
std::vector<SlotRange> decode_ranges(Reader& in) {
  std::vector<SlotRange> ranges;
  for (size_t left = in.pod<wire::Be16>(Reject::kBadCount).get(); left > 0; --left) {
    const auto w = in.pod<wire::Range>(Reject::kBadCount);
    const SlotRange range{Slot(w.first.get()), Slot(w.last.get())};
    const bool ascends = range.first <= range.last && (ranges.empty() || ranges.back().last < range.first);
    if (!ascends || range.last.value >= kSlotCount) refuse(Reject::kBadCount);
    ranges.push_back(range);
  }
  return ranges;
}

Claim decode_claim(Reader& in) {
  const auto w = in.pod<wire::Claim>(Reject::kBadLength);
  return {.from = get_optional_name(w.from),
          .to = get_optional_name(w.to),
          .epoch = ConfigEpoch(w.epoch.get()),
          .kept_epoch = ConfigEpoch(w.kept_epoch.get()),
          .moved = decode_ranges(in),
          .kept = decode_ranges(in)};
}

void decode_rosters(Reader& in, ClaimBody& body) {
  const auto head = in.pod<wire::RosterHead>(Reject::kBadLength);
  body.standing = {.boot = head.boot.get(), .accepts_loss = head.accepts_loss != 0};
  for (size_t left = head.rosters.get(); left > 0; --left) {
    const auto w = in.pod<wire::Roster>(Reject::kBadCount);
    Roster& roster = body.ledger.rosters.emplace_back(Roster{.primary = get_name(w.primary),
                                                             .epoch = ConfigEpoch(w.epoch.get()),
                                                             .number = w.number.get(),
                                                             .binds = w.binds != 0});
    for (size_t members = w.members.get(); members > 0; --members) {
      const auto member = in.pod<wire::RosterMember>(Reject::kBadCount);
      roster.members.push_back({get_name(member.name), member.boot.get()});
    }
  }
}

ClaimBody decode_claim_body(Reader& in) {
  using Step = ClaimBody::Step;
  const auto head = in.pod<wire::ClaimHead>(Reject::kBadLength);
  if (head.step < static_cast<uint8_t>(Step::kNews) || head.step > static_cast<uint8_t>(Step::kReelected)) {
    refuse(Reject::kUnknownType);
  }
  if (head.owners.get() > kSlotCount) refuse(Reject::kBadCount);
  ClaimBody body{.step = static_cast<Step>(head.step), .claim = decode_claim(in)};
  for (size_t left = head.owners.get(); left > 0; --left) {
    const auto w = in.pod<wire::Owner>(Reject::kBadCount);
    body.ledger.owners.push_back({.config_epoch = ConfigEpoch(w.config_epoch.get()),
                                  .node = get_name(w.name),
                                  .slots = std::make_shared<const SlotSet>(SlotSet::of(decode_ranges(in)))});
  }
  for (size_t left = head.claims.get(); left > 0; --left) body.ledger.claims.push_back(decode_claim(in));
  for (size_t left = head.votes.get(); left > 0; --left) {
    const auto w = in.pod<wire::OpenVote>(Reject::kBadCount);
    body.ledger.votes.push_back({get_name(w.candidate), get_name(w.primary), CurrentEpoch(w.epoch.get())});
  }
  if (in.left() != 0) decode_rosters(in, body);
  if (in.left() != 0) body.witness = decode_witness(in);
  return body;
}

bool has_own_mark(const wire::Header& w) {
  return std::memcmp(w.own_mark, wire::kOwnMark, sizeof(w.own_mark)) == 0;
}

Header decode_header(const wire::Header& w, MessageType type) {
  Header h{.type = type,
           .sender = get_name(w.sender),
           .current_epoch = CurrentEpoch(w.current_epoch.get()),
           .config_epoch = ConfigEpoch(w.config_epoch.get()),
           .offset = ReplOffset(static_cast<int64_t>(w.offset.get())),
           .slots = get_slots(w.slots),
           .ip = get_ip(w.ip),
           .port = w.port.get(),
           .plain_port = w.plain_port.get(),
           .bus_port = w.bus_port.get(),
           .flags = w.flags.get(),
           .cluster_ok = w.state == 0,
           .message_flags = w.message_flags[0]};
  if (const NodeId primary = get_optional_name(w.primary); !primary.is_null()) h.primary = primary;
  if (has_own_mark(w)) {
    h.own = OwnHeader{.release = {.major = w.own_release[0], .minor = w.own_release[1], .patch = w.own_release[2]},
                      .electorate_tag = w.own_electorate_tag.get(),
                      .electorate_digest = w.own_electorate_digest.get(),
                      .list_accepted = (w.own_flags & 1) != 0,
                      .unsure = (w.own_flags & 8) != 0,
                      .by_list = (w.own_flags & 2) != 0,
                      .meant = (w.own_flags & 4) != 0,
                      .in_handshake = (w.own_flags & 16) != 0,
                      .has_data = (w.own_flags & 32) != 0,
                      .has_databases = (w.own_flags & 64) != 0,
                      .stands = (w.own_flags & 128) != 0,
                      .incarnation = w.own_incarnation.get(),
                      .rejects_incarnation = (w.own_admission & 1) != 0,
                      .knows_all_owners = (w.own_admission & 2) != 0,
                      .disputes_slots = (w.own_admission & 4) != 0};
    *h.own.*OwnHeader::duration_in(h.type) = w.own_duration.get();
  }
  return h;
}

Body decode_body(MessageType type, const wire::Header& header, Reader& in) {
  switch (type) {
    case MessageType::kPing:
    case MessageType::kPong:
    case MessageType::kMeet:
      return decode_ping(header, in);
    case MessageType::kFail: {
      const auto w = in.pod<wire::Fail>(Reject::kBadLength);
      return FailBody{.failed = get_name(w.name)};
    }
    case MessageType::kPublish:
    case MessageType::kPublishShard:
      return decode_publish(in);
    case MessageType::kFailoverAuthRequest:
    case MessageType::kFailoverAuthAck:
      return in.left() != 0 && has_own_mark(header) ? Body(decode_claim_body(in)) : Body();
    case MessageType::kClaim:
      return decode_claim_body(in);
    case MessageType::kManualFailoverStart:
    case MessageType::kAlive:
      return EmptyBody{};
    case MessageType::kUpdate:
      return decode_update(in);
    case MessageType::kModule:
      return decode_module(in);
    case MessageType::kElectorate:
      return decode_electorate(in);
  }
  refuse(Reject::kUnknownType);
}

}  // namespace

std::expected<Message, Reject> decode(std::string_view bytes) {
  try {
    Reader in(bytes);
    const auto header = in.pod<wire::Header>(Reject::kTooShort);
    if (std::memcmp(header.signature, wire::kSignature, sizeof(header.signature)) != 0) refuse(Reject::kBadSignature);
    if (header.version.get() != wire::kVersion) refuse(Reject::kBadVersion);
    if (header.total_length.get() != bytes.size()) refuse(Reject::kBadLength);
    const auto type = static_cast<MessageType>(header.type.get());
    // The body first: an unknown type is named as such even when the rest is odd too.
    Body body = decode_body(type, header, in);
    if (in.left() != 0) refuse(Reject::kBadLength);
    return Message{.header = decode_header(header, type), .body = std::move(body)};
  } catch (const Refused& r) {
    return std::unexpected(r.reason);
  }
}

}  // namespace guccho::bus
