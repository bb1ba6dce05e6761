// All connections are made first. Then come the hold, the cuts and the release, each to all shards at once.
#include "operator/transfer/backups/cut.h"

#include <fmt/format.h>

#include <algorithm>

#include "node/base/clock.h"
#include "node/resp/reply_reader.h"
#include "operator/transfer/keys/sync.h"

namespace guccho::transfer {
namespace {

constexpr Millis kLongestHold{500};
constexpr Millis kConnectPatience{1000};
constexpr Millis kSnapshotPatience{60'000};
constexpr int kMostLateReplicas = 3;

struct Party {
  ListedNode primary;
  Connection control;
  ListedNode sender;
  Connection stream;
  Shard held = {};
  Position position = {};

  bool is_from_replica() const { return sender.id != primary.id; }
};

std::optional<Connection> connect_if_in_sync(Cluster& cluster, const ListedNode& replica, Attempt& attempt) {
  Result<Connection> node = cluster.connect(replica, attempt.stop(), kConnectPatience);
  const Result<std::string_view> info = node ? node->call({"INFO", "replication"}) : error_of(node);
  if (!info || info_field(*info, "master_link_status") != "up") return std::nullopt;
  return std::move(*node);
}

Result<Party> join(Cluster& cluster, const Topology& topology, const ListedNode& primary, bool from_replica,
                   Attempt& attempt) {
  Result<Connection> control = cluster.connect(primary, attempt.stop(), kConnectPatience);
  if (!control) return error_of(control);
  for (const ListedNode& member : topology.members) {
    if (!from_replica || member.primary != primary.id || member.has_failed || member.id.empty()) continue;
    if (auto stream = connect_if_in_sync(cluster, member, attempt))
      return Party{primary, std::move(*control), member, std::move(*stream)};
  }
  Result<Connection> stream = cluster.connect(primary, attempt.stop(), kConnectPatience);
  if (!stream) return error_of(stream);
  return Party{primary, std::move(*control), primary, std::move(*stream)};
}

// Every primary gets the request, whatever the others answer.
Result<std::vector<Shard>> ask_primaries(std::vector<Party>& parties, Words request) {
  for (Party& party : parties) (void)party.control.send(request);  // reply() tells of a failure
  Result<std::vector<Shard>> out;
  for (Party& party : parties) {
    Result<Shard> shard = shard_of(party.primary, party.control.reply());
    if (out && !shard) out = error_of(shard);
    if (out) out->push_back(std::move(*shard));
  }
  return out;
}

// A later offset counts too: while the hold lasts, only pings follow.
bool has_reached(const Party& party, std::string_view history, int64_t offset) {
  return history == info_field(party.held.description, "replid") && offset >= party.held.number("offset");
}

Status wait_for_replica(Party& party, Instant end) {
  do {
    const Result<std::string_view> reply = party.stream.call({"CLUSTER", "ROUTER", "OFFSET"});
    if (!reply) return error_of(reply);
    resp::Elements parts(*reply);
    const std::string_view history = resp::text_of(parts.next());
    if (has_reached(party, history, resp::integer_of(parts.next()))) return {};
    pause_for({}, Micros(200));
  } while (monotonic_now() < end);
  return fail(party.stream.name() + ": the replica is behind its primary");
}

// A node has cut its snapshot when it answers.
Status cut_while_held(std::vector<Party>& parties, CutPlan& plan, Instant end) {
  const auto blame = [&](const Party& party, Status status) {
    plan.late_replicas += party.is_from_replica() ? 1 : 0;
    return status;
  };
  for (Party& party : parties) {
    Status asked = party.is_from_replica() ? wait_for_replica(party, end) : Status();
    if (asked) asked = ask_for_sync(party.stream);
    if (!asked) return blame(party, asked);
  }
  for (Party& party : parties) {
    const Result<SyncAnswer> answer = read_sync_answer(party.stream);
    if (!answer) return blame(party, error_of(answer));
    party.position = answer->position;
    if (party.is_from_replica() && !has_reached(party, answer->position.history, answer->position.offset)) {
      return blame(party, fail(party.stream.name() + ": the replica has left its primary's stream"));
    }
  }
  return {};
}

Status hold_and_cut(std::vector<Party>& parties, CutPlan& plan) {
  const Instant end = monotonic_now() + plan.hold;
  for (Party& party : parties) {
    party.control.set_patience(plan.hold);
    party.stream.set_patience(plan.hold);
  }
  const Result<std::vector<Shard>> held =
      ask_primaries(parties, {"CLUSTER", "BACKUP", "HOLD", std::to_string(plan.hold.count())});
  Status status = held ? check_division(*held) : error_of(held);
  for (size_t i = 0; status && i < parties.size(); ++i) parties[i].held = (*held)[i];
  if (status) status = cut_while_held(parties, plan, end);
  const Result<std::vector<Shard>> released = ask_primaries(parties, {"CLUSTER", "BACKUP", "RELEASE"});
  if (monotonic_now() >= end) plan.hold = std::min(plan.hold * 3 / 2, kLongestHold);
  if (!status || !released) return status ? error_of(released) : status;
  const bool is_same = std::ranges::equal(*held, *released, {}, &Shard::slots, &Shard::slots);
  return is_same ? Status() : fail("slots have changed their owner");
}

// A primary may have been replaced without knowing it.
Status confirm_owners(Cluster& cluster, const Topology& topology, const std::vector<Party>& parties, Attempt& attempt) {
  const auto is_as_held = [&](const ListedNode& member) {
    const auto party = std::ranges::find(parties, member.id, [](const Party& each) { return each.primary.id; });
    return party != parties.end() ? member.slots == party->held.slots : !member.is_primary || member.slots.empty();
  };
  size_t asked = 0;
  size_t answered = 0;
  size_t agreed = 0;
  for (const ListedNode& member : topology.members) {
    if (member.has_failed) continue;
    ++asked;
    Result<Connection> node = cluster.connect(member, attempt.stop(), kConnectPatience);
    const Result<Topology> view = node ? ask_topology(*node, member.address) : error_of(node);
    if (!view) continue;
    if (!is_as_held(view->myself())) return fail(node->name() + " has other slots by now");
    ++answered;
    agreed += std::ranges::all_of(view->members, is_as_held) ? 1 : 0;
  }
  // A silent member may have won an election. Then the others must show that it has not.
  if (answered == asked || (agreed == answered && 2 * answered >= asked)) return {};
  return fail(fmt::format("only {} of {} nodes confirm the owners of the slots", agreed, asked));
}

}  // namespace

Result<Cut> cut_all_shards(Cluster& cluster, CutPlan& plan, Attempt& attempt) {
  const Result<Topology> topology = cluster.topology(attempt.stop());
  if (!topology) return error_of(topology);
  std::vector<Party> parties;
  for (const ListedNode& primary : topology->owners()) {
    Result<Party> party = join(cluster, *topology, primary, plan.late_replicas < kMostLateReplicas, attempt);
    if (!party) return error_of(party);
    if (const Status greeted = greet_as_replica(party->stream, Wanted::kSnapshot); !greeted) return error_of(greeted);
    parties.push_back(std::move(*party));
  }
  Cut out{.time = wall_now(), .topology = *topology};
  Status status = hold_and_cut(parties, plan);
  if (status) status = confirm_owners(cluster, *topology, parties, attempt);
  if (!status) return is_reply(status.error(), "ERR") ? attempt.give_up(status.error().text) : error_of(status);
  for (Party& party : parties) {
    party.stream.set_patience(kSnapshotPatience);
    out.shards.push_back({std::move(party.held), party.sender.id, std::move(party.stream), party.position});
  }
  return out;
}

}  // namespace guccho::transfer
