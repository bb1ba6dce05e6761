// Our own file beside nodes.conf: what Redis' format has no place for. Lines of a name and its values:
//   guccho-state 1
//   generation <generation> <base> <loss accepted: 0 or 1>
//   held <source id or -> <generation>
//   shard <id>
//   voters <version> <founder id> <mode> <id,id,...>                 (absent: no list)
//   promised <round> <node id or ->
//   accepted <round> <node id> <version> <founder id> <mode> <id,...>   (absent: nothing accepted)
//   forgot <still unsure: 0 or 1>                                    (absent: nothing was forgotten)
//   optional-lost-sets 1                                             (absent: it knows the in-sync sets)
//   optional-chosen <voters: 0 or 1> <accepted: 0 or 1>              (absent: neither list is chosen)
//   optional-joint-<one of the five lines above>                     (only read: see parse_line())
//   optional-loss <kind> <Unix milliseconds> <missed bytes>          (absent: no loss)
//   optional-shard-member <id>                                       (one line for each)
//   optional-shard-of <node id> <shard id>                           (one line for each)
//   optional-claim <see claim_text.h>                                (one line for each open claim)
//   optional-refused <epoch>
//   optional-vote <candidate id> <primary id> <epoch>                (one line for each open vote)
//   optional-arrival <source id> <slots>
//   optional-arrival-epoch <config epoch of the source>
//   optional-roster <primary id> <epoch> <number> <binds: 0 or 1> [<member id> <boot>]...   (one line for each)
//   optional-root <primary id> <root as a decimal number> <version>  (one line for each)
//   optional-released-root <root>
//   optional-leftovers <slots>
//   optional-outdated <config epoch>
//   optional-<name> <values>                                         (for later versions; skipped when not known)
// The mode of a list is "list", "primaries" or "joint".
#include <fmt/core.h>

#include <charconv>
#include <utility>

#include "node/cluster/claim_text.h"
#include "node/cluster/persisted.h"

namespace guccho::cluster {

namespace {

constexpr int kFormat = 1;
constexpr std::string_view kJoint = "optional-joint-";

std::string id_or_dash(const NodeId& id) {
  return id.is_null() ? "-" : id.str();
}

std::string print_list(const bus::VoterList& list) {
  std::string ids;
  for (const NodeId& id : list.voters) ids += (ids.empty() ? "" : ",") + id.str();
  const char* mode = list.joint ? "joint" : list.primaries ? "primaries" : "list";
  return fmt::format("{} {} {} {}", list.version, list.founder.view(), mode, ids);
}

std::string print_electorate(const OwnState& own) {
  const ElectorateState& e = own.electorate;
  std::string out;
  const auto add = [&](const std::string& line) { out += line + "\n"; };
  if (e.list.version != 0) add("voters " + print_list(e.list));
  if (e.promised_round != 0) add(fmt::format("promised {} {}", e.promised_round, id_or_dash(e.promised_node)));
  if (e.accepted.version != 0) {
    add(fmt::format("accepted {} {} {}", e.accepted_round, id_or_dash(e.accepted_node), print_list(e.accepted)));
  }
  if (own.forgot) add(fmt::format("forgot {:d}", e.unsure));
  if (own.lost_sets) add("optional-lost-sets 1");
  if (e.list.chosen || e.accepted.chosen)
    add(fmt::format("optional-chosen {:d} {:d}", e.list.chosen, e.accepted.chosen));
  return out;
}

// Reads values off a line; any failure sticks.
class Values {
 public:
  explicit Values(std::string_view line) : rest_(line) {}

  std::string_view word() {
    while (!rest_.empty() && rest_.front() == ' ') rest_.remove_prefix(1);
    const std::string_view out = rest_.substr(0, rest_.find(' '));
    rest_.remove_prefix(out.size());
    if (out.empty()) ok_ = false;
    return out;
  }
  uint64_t number() {
    const std::string_view text = word();
    uint64_t v = 0;
    const auto [end, ec] = std::from_chars(text.data(), text.data() + text.size(), v);
    if (ec != std::errc() || end != text.data() + text.size()) ok_ = false;
    return v;
  }
  NodeId id() {
    const std::string_view text = word();
    if (text == "-") return {};
    const auto parsed = NodeId::parse(text);
    if (!parsed) ok_ = false;
    return parsed.value_or(NodeId());
  }
  bus::VoterList list() {
    bus::VoterList out{.version = number(), .founder = id()};
    const std::string_view mode = word();
    if (mode != "list" && mode != "primaries" && mode != "joint") ok_ = false;
    out.primaries = mode == "primaries";
    out.joint = mode == "joint";
    std::string_view ids = word();
    while (!ids.empty()) {
      const auto parsed = NodeId::parse(ids.substr(0, ids.find(',')));
      if (!parsed || (!out.voters.empty() && !(out.voters.back() < *parsed))) {
        ok_ = false;
        break;
      }
      out.voters.push_back(*parsed);
      ids.remove_prefix(std::min(ids.size(), NodeId::kLength + 1));
    }
    return out;
  }
  bus::Claim claim() {
    const std::optional<bus::Claim> parsed = parse_claim(std::exchange(rest_, {}));
    if (!parsed) ok_ = false;
    return parsed.value_or(bus::Claim());
  }
  SlotSet slots() {
    const auto parsed = parse_slot_list(word());
    if (!parsed) ok_ = false;
    return SlotSet::of(parsed.value_or(std::vector<SlotRange>()));
  }
  bus::Roster roster() {
    bus::Roster out{.primary = id(), .epoch = ConfigEpoch(number()), .number = number(), .binds = number() != 0};
    while (ok_ && !at_end()) out.members.push_back({.node = id(), .boot = number()});
    return out;
  }
  bool ok() const { return ok_ && at_end(); }

 private:
  bool at_end() const { return rest_.find_first_not_of(' ') == std::string_view::npos; }

  std::string_view rest_;
  bool ok_ = true;
};

// Whether the name is known; its values go into `own`.
bool parse_line(std::string_view name, Values& v, OwnState& own) {
  ElectorateState& e = own.electorate;
  // Releases up to 0.5.0 wrote a joint list with this prefix, after a line "forgot 1" that does not count.
  if (name.starts_with(kJoint)) {
    name.remove_prefix(kJoint.size());
    if (name == "voters") own.forgot = e.unsure = false;
  }
  if (name == "generation") {
    own.generation = DataGeneration(v.number());
    own.base = DataGeneration(v.number());
    own.loss_accepted = v.number() != 0;
  } else if (name == "held") {
    own.held.source = v.id();
    own.held.generation = DataGeneration(v.number());
  } else if (name == "shard") {
    own.shard_id = v.id();
  } else if (name == "voters") {
    e.list = v.list();
  } else if (name == "promised") {
    e.promised_round = v.number();
    e.promised_node = v.id();
  } else if (name == "accepted") {
    e.accepted_round = v.number();
    e.accepted_node = v.id();
    e.accepted = v.list();
  } else if (name == "forgot") {
    own.forgot = true;
    e.unsure = v.number() != 0;
  } else if (name == "optional-lost-sets") {
    own.lost_sets = v.number() != 0;
  } else if (name == "optional-chosen") {
    e.list.chosen = v.number() != 0;
    e.accepted.chosen = v.number() != 0;
  } else if (name == "optional-loss") {
    own.loss.kind = static_cast<DataLoss::Kind>(v.number());
    own.loss.at = UnixMillis(Millis(static_cast<int64_t>(v.number())));
    own.loss.missed_bytes = v.number();
  } else if (name == "optional-shard-member") {
    own.shard_members.push_back(v.id());
  } else if (name == "optional-shard-of") {
    own.shards.emplace_back(std::pair{v.id(), v.id()});
  } else if (name == "optional-claim") {
    own.claims.push_back(v.claim());
  } else if (name == "optional-refused") {
    own.refused_up_to = ConfigEpoch(v.number());
  } else if (name == "optional-vote") {
    own.votes.push_back({.candidate = v.id(), .primary = v.id(), .epoch = CurrentEpoch(v.number())});
  } else if (name == "optional-arrival") {
    own.arrival = {.from = v.id(), .slots = v.slots()};
  } else if (name == "optional-arrival-epoch") {
    own.arrival.from_epoch = ConfigEpoch(v.number());
  } else if (name == "optional-roster") {
    own.rosters.push_back(v.roster());
  } else if (name == "optional-root") {
    own.roots.emplace_back(std::pair{v.id(), bus::ShardRoot{TimelineName(v.number()), v.number()}});
  } else if (name == "optional-released-root") {
    own.released_root = TimelineName(v.number());
  } else if (name == "optional-leftovers") {
    own.leftovers = v.slots();
  } else if (name == "optional-outdated") {
    own.outdated = ConfigEpoch(v.number());
  } else {
    return false;
  }
  return true;
}

}  // namespace

Result<OwnState> parse_own_file(std::string_view text) {
  OwnState own;
  if (text.empty()) return own;
  size_t number = 0;
  for (size_t begin = 0; begin < text.size();) {
    const size_t end = text.find('\n', begin);
    if (end == std::string_view::npos) return fail("cluster state file: the last line has no end: it was cut off");
    const std::string_view line = text.substr(begin, end - begin);
    begin = end + 1;
    ++number;
    Values values(line);
    const std::string_view name = values.word();
    if (number == 1) {
      if (name != "guccho-state") return fail("cluster state file: line 1 is not 'guccho-state 1'");
      if (values.number() != kFormat) return fail("cluster state file: written by a newer version: refused");
      continue;
    }
    if (!parse_line(name, values, own)) {
      if (name.starts_with("optional-")) continue;
      return fail(fmt::format("cluster state file line {}: unknown name '{}'", number, name));
    }
    if (!values.ok()) return fail(fmt::format("cluster state file line {}: bad values of '{}'", number, name));
  }
  return own;
}

std::string print_own_file(const OwnState& own) {
  std::string out = fmt::format("guccho-state {}\n", kFormat);
  out += fmt::format("generation {} {} {}\n", own.generation.value, own.base.value, own.loss_accepted ? 1 : 0);
  out += fmt::format("held {} {}\n", id_or_dash(own.held.source), own.held.generation.value);
  out += fmt::format("shard {}\n", own.shard_id.view());
  out += print_electorate(own);
  if (own.loss.kind != DataLoss::Kind::kNone) {
    out += fmt::format("optional-loss {} {} {}\n", static_cast<int>(own.loss.kind),
                       static_cast<uint64_t>(own.loss.at.time_since_epoch().count()), own.loss.missed_bytes);
  }
  for (const NodeId& id : own.shard_members) out += fmt::format("optional-shard-member {}\n", id.view());
  for (const auto& [node, shard] : own.shards) {
    out += fmt::format("optional-shard-of {} {}\n", node.view(), shard.view());
  }
  for (const bus::Claim& claim : own.claims) out += fmt::format("optional-claim {}\n", print_claim(claim));
  if (own.refused_up_to.value != 0) out += fmt::format("optional-refused {}\n", own.refused_up_to.value);
  for (const bus::OpenVote& vote : own.votes) {
    out += fmt::format("optional-vote {} {} {}\n", vote.candidate.view(), vote.primary.view(), vote.epoch.value);
  }
  if (const Arrival& arrival = own.arrival; !arrival.from.is_null()) {
    out += fmt::format("optional-arrival {} {}\n", arrival.from.view(), print_slot_list(arrival.slots.ranges()));
    out += fmt::format("optional-arrival-epoch {}\n", arrival.from_epoch.value);
  }
  for (const bus::Roster& r : own.rosters) {
    out += fmt::format("optional-roster {} {} {} {}", r.primary.view(), r.epoch.value, r.number, r.binds ? 1 : 0);
    for (const bus::Roster::Entry& member : r.members) out += fmt::format(" {} {}", member.node.view(), member.boot);
    out += '\n';
  }
  for (const auto& [primary, root] : own.roots) {
    out += fmt::format("optional-root {} {} {}\n", primary.view(), root.name.value, root.version);
  }
  if (own.released_root != TimelineName()) out += fmt::format("optional-released-root {}\n", own.released_root.value);
  if (!own.leftovers.empty()) out += fmt::format("optional-leftovers {}\n", print_slot_list(own.leftovers.ranges()));
  if (own.outdated) out += fmt::format("optional-outdated {}\n", own.outdated->value);
  return out;
}

}  // namespace guccho::cluster
