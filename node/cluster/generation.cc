// Data generations. A primary that comes back without what it held asks its best replica to take over
// and serves nothing meanwhile. The exchange: each heartbeat between Guccho nodes says which data the sender holds; the
// returned primary hears its replicas, names the one with the most data in its heartbeats; that one stands for election
// with FORCEACK, so that voters (Redis' too) vote although the primary is up.
//
// The timeline histories say which copy is the best. Generations and offsets decide only where a history is unknown.
#include "node/cluster/generation.h"

#include <fmt/core.h>

#include <algorithm>
#include <tuple>

#include "node/cluster/rules.h"
#include "node/timelines/comparison.h"

namespace guccho::cluster {

namespace {

// After the first replica that holds our data is heard, others have this long to say that they hold more. A known
// replica that is not suspected has T. Where the best was restarted too and may lack the newest writes, it is
// kBoundedWait.
constexpr Millis kHearOthers{200};
// A candidate that was asked and did not take over by then: ask the best again.
constexpr Millis kAskAgain{3000};
// With an older copy of the data (a snapshot), or when only nodes that are not known as our replicas are silent, or
// Redis replicas, which cannot tell what they hold, we wait this many T, then serve what we have, as Redis would. While
// a Guccho replica is silent and we have no data at all there is no such end: only its answer or an administrator's
// word.
constexpr int kBoundedWait = 10;

// Generations grow with the wall clock too, so that a lost file of ours does not make an old number new.
DataGeneration next_generation(const Core& c) {
  const auto seconds = static_cast<uint64_t>(std::max<int64_t>(c.wall.time_since_epoch().count() / 1000, 1));
  return DataGeneration(std::max(c.own.generation.value + 1, seconds));
}

// Ours, or of an earlier primary of our shard whose data we continued: whoever has not synced from us since our
// election holds that, and it is all that is left of what we lost. Of a node that was not heard since we started the
// shard is not known: it may be ours.
bool is_our_shards(const Core& c, const NodeId& source) {
  if (source.is_null()) return false;
  if (source == c.self->id) return true;
  const Node* node = c.find(source);
  // A replica that has lost its own file tells a made-up shard until it hears its primary.
  return node == nullptr || node->primary == c.self || node->shard_id.is_null() || node->shard_id == c.self->shard_id;
}

// A replica that synced before it heard our generation says 0: unknown, so it may. A former primary that offers its own
// data may not have our shard's ID yet.
bool holds_our_data(const Core& c, const Node& r) {
  if (const Origin origin = origin_of(r.told.copy, *c.self); origin != Origin::kUnknown) {
    return origin == Origin::kShard && !r.told.is_loading && !r.generation.held_source.is_null();
  }
  return r.generation_heard && (r.generation.held_source == r.id || is_our_shards(c, r.generation.held_source));
}

// Data that was never out of memory comes first; data that came from us is newer than what an earlier primary left.
bool better(const Core& c, const Node& a, const Node* b) {
  if (b == nullptr) return true;
  if (const std::partial_ordering order = timelines::rank(a.told.copy, b->told.copy); order > 0 || order < 0) return order > 0;
  // A copy from files is no worse for that where it reaches further in our stream.
  const auto extends = [&c](const Node& one, const Node& other) {
    const bool comparable = other.generation.held_source != c.self->id ||
                            other.generation.held_generation == one.generation.held_generation;
    return comparable && is_ahead(c, one, c.self->id, other);
  };
  if (extends(a, *b) || extends(*b, a)) return extends(a, *b);
  const auto rank = [&c](const Node& n) {
    return std::tuple(!n.generation.held_partial, n.generation.held_source == c.self->id, n.generation.held_generation,
                      n.offset);
  };
  return rank(a) > rank(*b);
}

// With an older copy of the data of our own, only a replica that is ahead of it is worth asking.
bool holds_more(const Core& c, const Node& r) {
  const AwaitingTakeover& a = c.awaiting;
  if (!a.bounded) return true;
  if (origin_of(a.files, *c.self) == Origin::kForeign && r.told.copy.last_write > ReplOffset()) return true;
  // An equal copy that never left memory spares the shard the report of a possible loss.
  if (const std::partial_ordering order = timelines::rank(r.told.copy, a.files); order != std::partial_ordering::unordered) {
    return order > 0 || (order == 0 && a.outdated && !r.generation.held_partial);
  }
  return r.offset > a.offset || (a.outdated && !r.generation.held_partial);
}

struct Holders {
  Node* best = nullptr;      // the replica with the most of our data
  bool unheard = false;      // somebody who may hold it has not said so yet
  bool unreachable = false;  // a replica holds it but cannot be asked now
  bool expected = false;     // a known replica has not spoken yet, and is not suspected
  bool must_wait = false;    // one of those is known as our Guccho replica: its silence decides nothing
  bool foreign = false;      // a replica has data of another root
};

// Looks at every known node, not only at those that we know as replicas: one that began to follow us just before we
// died is not in our nodes.conf yet.
Holders look_for_holders(Core& c) {
  Holders h;
  for (Node* n : c.nodes) {
    const bool redis = n->answered_here && !n->is_guccho();
    if (n == c.self || n->in_handshake() || (redis && n->primary != c.self)) continue;
    if (!n->generation_heard) {
      h.unheard = true;
      h.expected |= !redis && n->primary == c.self && !n->has(bus::kFlagPfail | bus::kFlagFail);
      // Whoever owns no slots may have begun to follow us since our nodes.conf was written.
      h.must_wait |= !redis && (n->primary == c.self || !n->owns_slots());
    } else if (n->primary == c.self && holds_our_data(c, *n) && holds_more(c, *n)) {
      const bool askable = n->link_open && !n->failed();
      if (askable && better(c, *n, h.best)) h.best = n;
      h.unreachable |= !askable;
      h.must_wait |= !askable;
    }
    // It may have all that we lost, and still load it.
    if (n->primary == c.self && (n->generation.receiving || n->told.is_loading)) h.unreachable = h.must_wait = true;
    if (n->primary != c.self) continue;
    const Origin origin = origin_of(n->told.copy, *c.self);
    h.foreign |= origin == Origin::kForeign;
    // A replica that could not store the shard's last root offers nothing until it has heard that root again.
    const TimelineName its_root = n->told.receivers_root.name;
    if (origin == Origin::kShard && its_root != TimelineName() && its_root != c.self->root.name) {
      h.unreachable = h.must_wait = true;
    }
  }
  return h;
}

void record_loss_by_restart(Core& c, bool older_copy) {
  if (!c.self->owns_slots()) return;
  record_loss(c, older_copy ? DataLoss::Kind::kRestartedFromFiles : DataLoss::Kind::kRestartedEmpty);
}

void serve_what_we_have(Core& c, const std::string& why, bool loss_accepted) {
  c.log(LogLevel::kWarning, why);
  record_loss_by_restart(c, c.awaiting.bounded);
  c.awaiting = AwaitingTakeover();
  c.shard_made_up = false;
  if (loss_accepted) c.own.loss_accepted = true;
  c.own.held = {.source = c.self->id, .generation = c.own.generation};
  c.must_save_own();
  c.changed(Urgency::kNow);
}

void name_candidate(Core& c, Node& candidate) {
  c.awaiting.candidate = candidate.id;
  c.awaiting.asked_at = c.now;
  c.notice(
      fmt::format("This primary was restarted without its data: asking replica {} (generation {}, offset {}) to "
                  "take over.",
                  candidate.id.view(), candidate.generation.held_generation.value, candidate.offset.value));
  for (Node* r : c.self->replicas) send_ping(c, *r);
}

// Where a roster binds, only a member has each acknowledged write. So the members are waited for without a limit.
// False: none is left, and any replica may hold the best copy.
bool turn_to_members(Core& c) {
  AwaitingTakeover& a = c.awaiting;
  const bus::Roster* roster = c.rosters.binding(c.self->id);
  if (roster == nullptr) {
    // This node may have lost its own file. The voters answer with the newest roster.
    const bool has_forgotten = c.own.forgot && c.config.acknowledge_replica && c.rosters.of(c.self->id) == nullptr;
    if (has_forgotten) void_rosters_of(c, c.self->id, ConfigEpoch());
    return has_forgotten;
  }
  Node* best = nullptr;
  bool pending = false;
  for (const bus::Roster::Member& member : c.rosters.members_of(c.self->id)) {
    Node* n = c.find(member.node);
    if (n == nullptr || (n->generation_heard && n->generation.boot != member.boot)) continue;
    pending = true;
    const bool is_ready = n->generation_heard && !n->told.is_loading && n->primary == c.self;
    if (is_ready && n->link_open && !n->failed() && better(c, *n, best)) best = n;
  }
  a.no_member_left = !pending && (c.members.confirmed || !c.self->owns_slots());
  if (best != nullptr && (a.candidate.is_null() || c.now - a.asked_at >= kAskAgain)) name_candidate(c, *best);
  return !a.no_member_left;
}

}  // namespace

void load_as_primary(Core& c, const DatasetLoaded& e) {
  using Outcome = DatasetLoaded::Outcome;
  const bool known = c.own.generation.value != 0;
  // What was complete when it was saved may itself have been what was left after a loss.
  const bool was_whole = c.own.held.source == c.self->id;
  // An owner of slots whose generation is not known (our own file was lost, or redis-server wrote the nodes.conf) held
  // data, as far as anybody can tell: whatever was loaded, a replica may hold more.
  const bool lost = known ? e.outcome != Outcome::kComplete || !was_whole : c.self->owns_slots();
  const bool older_copy = e.outcome == Outcome::kPartial || (!known && e.outcome == Outcome::kComplete);
  c.own.generation = next_generation(c);
  // An accepted loss stays accepted, since a replica may not have synced yet.
  c.own.loss_accepted &= !lost;
  c.must_save_own();
  if (!lost) {
    c.own.held = {.source = c.self->id, .generation = c.own.generation};
    begin_restart_check(c);
    return;
  }
  c.own.base = c.own.generation;
  if (c.nodes.size() == 1) {
    record_loss_by_restart(c, older_copy);
    c.own.held = {.source = c.self->id, .generation = c.own.generation};
    c.shard_made_up = false;
    return;
  }
  c.own.held = {};
  c.awaiting = AwaitingTakeover{
      .active = true, .bounded = older_copy, .outdated = e.outdated, .offset = e.offset, .files = e.history, .since = c.now};
  c.log(LogLevel::kWarning, fmt::format("This primary was restarted {}. It serves nothing until its replicas have said "
                                        "what they hold.",
                                        !known       ? "and does not know which data it held"
                                        : older_copy ? "from files that may lack its last writes"
                                                     : "without the data it held"));
}

SyncDecision decide_full_sync(const HeldData& mine, const NodeId& primary, const GenerationInfo& theirs) {
  if (theirs.awaiting_takeover) return SyncDecision::kRefuseAwaiting;
  if (mine.source != primary || mine.generation.value == 0) return SyncDecision::kAccept;
  if (theirs.generation.value == 0 || theirs.loss_accepted) return SyncDecision::kAccept;
  const bool contained = theirs.base <= mine.generation && mine.generation <= theirs.generation;
  return contained ? SyncDecision::kAccept : SyncDecision::kRefuseEmptier;
}

void on_event(Core& c, const DatasetLoaded& e) {
  c.loaded = true;
  c.history = e.history;
  c.non_empty = e.non_empty;
  c.replication.offset = e.offset;
  c.changed(Urgency::kNow);
  if (c.self->is_primary()) {
    load_as_primary(c, e);
    return;
  }
  if (e.outcome == DatasetLoaded::Outcome::kNothing && c.own.held != HeldData()) {
    c.own.held = {};
    c.save_own = true;
  }
  // Data whose origin was not written before we stopped: of which generation is unknown, so our primary may ask for it.
  // Files without keys are no such data: they may be older than the first sync.
  if (e.outcome != DatasetLoaded::Outcome::kNothing && !e.non_empty.empty() && c.own.held.source.is_null() &&
      c.self->primary != nullptr) {
    c.own.held = {.source = c.self->primary->id, .generation = DataGeneration()};
    c.save_own = true;
  }
  // Whatever was loaded, the primary may have gone on without us.
  c.held_partial = e.outcome != DatasetLoaded::Outcome::kNothing;
  if (c.self->primary != nullptr) {
    c.emit(SetReplicaOf{.primary = c.self->primary->id, .reason = "as before the restart"});
    if (c.self->primary->version.knows_histories()) send_ping(c, *c.self->primary);
  }
}

// Files count as complete only for the generation that they name.
void on_event(Core& c, const FilesEnded&) {
  if (!c.loaded || !c.self->is_primary() || c.own.held.source != c.self->id) return;
  c.own.held.generation = c.own.generation = next_generation(c);
  c.save_own = true;
  c.changed(Urgency::kNow);
}

void on_event(Core& c, const SyncedFrom& e) {
  Node* primary = c.find(e.primary);
  // A node that was promoted while it loaded holds its own data by now.
  if (primary == nullptr || c.self->is_primary()) return;
  c.held_partial = false;
  c.primary_reached = ReplOffset();
  c.sightings.clear();
  c.history = e.history;
  if (primary == c.self->primary) note_root_of_sync(c, *primary);
  // A primary that awaits a takeover feeds nobody, so the data is of one of its earlier starts.
  const bool known = primary->generation_heard && !primary->generation.awaiting_takeover;
  const HeldData held{.source = e.primary, .generation = known ? primary->generation.generation : DataGeneration()};
  if (held == c.own.held) return;
  c.own.held = held;
  c.save_own = true;
  c.changed(Urgency::kTick);
}

// Elected, or ordered by an administrator: from now on our data is the shard's truth, whatever we held earlier.
void begin_generation_as_primary(Core& c) {
  c.own.generation = next_generation(c);
  c.own.base = DataGeneration();
  c.own.loss_accepted = false;
  c.own.held = {.source = c.self->id, .generation = c.own.generation};
  c.held_partial = false;
  c.awaiting = AwaitingTakeover();
  c.save_own = true;
}

bus::GenerationInfo own_generation_info(const Core& c) {
  const HeldData held = offered_copy(c);
  return {.generation = c.own.generation,
          .base = c.own.base,
          .awaiting_takeover = c.awaiting.active,
          .loss_accepted = c.own.loss_accepted,
          .candidate = c.awaiting.candidate,
          .held_source = held.source,
          .held_generation = held.generation,
          .held_partial = c.held_partial || !c.loaded,
          .receiving = receives_copy(c),
          .boot = c.replication.boot,
          .keeps_roster = c.config.acknowledge_replica && c.self->is_primary(),
          .names_non_member = c.awaiting.no_member_left,
          .files_fail = c.fitness.files_fail};
}

void await_better_copy(Core& c, const Node& replica, const TimelineHistory& files) {
  c.mark(Mark::kFilesOutdated);
  c.own.base = c.own.generation;
  c.own.held = {};
  c.must_save_own();
  c.changed(Urgency::kNow);
  c.awaiting = {.active = true, .bounded = true, .offset = files.end, .files = files, .since = c.now, .has_complete_files = true};
  c.log(LogLevel::kWarning, fmt::format("FilesOutdated: replica {} has writes that the files of this primary lack. This "
                                        "primary serves nothing, and hands its role over.",
                                        replica.id.view()));
  awaiting_tick(c);
}

void awaiting_tick(Core& c) {
  AwaitingTakeover& a = c.awaiting;
  if (c.twin.is_duplicate) a.since = c.now;  // the replicas answer another process
  if (!a.active || c.twin.is_duplicate || turn_to_members(c)) return;
  const Holders holders = look_for_holders(c);
  if (holders.best != nullptr) {
    if (!a.first_holder_heard) a.first_holder_heard = c.now;
    const Millis others = holders.expected ? std::max(kHearOthers, c.config.node_timeout) : kHearOthers;
    const Micros wait = holders.best->generation.held_partial ? c.config.node_timeout * kBoundedWait : others;
    const bool heard_enough = (!holders.unheard && !holders.unreachable) || c.now - *a.first_holder_heard >= wait;
    const bool ask = a.candidate.is_null() ? heard_enough : c.now - a.asked_at >= kAskAgain;
    if (ask) name_candidate(c, *holders.best);
    c.wake_at(*a.first_holder_heard + wait);
    return;
  }
  const bool time_is_up = c.now - a.since > c.config.node_timeout * kBoundedWait;
  if (!holders.unheard && !holders.unreachable) {
    // Replicas with less than our older copy may replace what they have by it.
    serve_what_we_have(c,
                       a.bounded ? "No replica holds more than the files of this primary: it serves them."
                                 : "No replica holds the data that this primary lost: it serves what it has.",
                       a.bounded || holders.foreign);
  } else if (time_is_up && (a.bounded || !holders.must_wait)) {
    serve_what_we_have(c, "No replica took over in time: this primary serves the data that it has.", true);
  }
}

void on_generation(Core& c, Node& sender) {
  // A successor without slots takes none away, so no other rule would end the wait.
  if (c.awaiting.active && sender.is_primary() && !c.self->owns_slots()) {
    const bool was_elected = sender.shard_id == c.self->shard_id && sender.config_epoch > c.self->config_epoch;
    if (c.awaiting.candidate == sender.id || was_elected) follow(c, sender, "it has taken over our shard");
  }
  if (c.awaiting.active && sender.primary == c.self) awaiting_tick(c);
  note_primary_offset(c, sender);
  const bus::GenerationInfo& g = sender.generation;
  HeldData& held = c.own.held;
  // We synced before we knew what the primary's data is called.
  if (c.self->primary == &sender && held.source == sender.id && held.generation.value == 0 && !g.awaiting_takeover) {
    held.generation = g.generation;
    c.save_own = true;
  }
  if (c.self->primary != &sender) return;
  if (!g.awaiting_takeover || g.candidate != c.self->id) {
    if (c.manual.until) c.manual.until = std::min<Instant>(*c.manual.until, c.now + c.config.manual_failover_timeout);
    return;
  }
  if (!c.loaded) return;  // until then `held` is what the last run held
  const Origin origin = origin_of(c.history, sender);
  const NodeId source = offered_copy(c).source;
  const bool has_its_data = origin == Origin::kUnknown ? held.source == sender.id || is_our_shards(c, source) : !source.is_null();
  if (!has_its_data && !is_member(c)) return;
  if (c.manual.until && c.manual.accepts_loss == g.names_non_member) {
    // The primary serves nothing meanwhile, so the election may take as long as slow disks need.
    if (c.manual.may_start) c.manual.until = c.now + std::max(c.config.manual_failover_timeout, election_deadline(c));
    return;
  }
  c.notice(fmt::format("Primary {} lost its data and asks us to take over.", sender.id.view()));
  c.election.cancel();
  c.manual = ManualFailover{.until = c.now + c.config.manual_failover_timeout, .may_start = true};
  c.manual.accepts_loss = g.names_non_member;
}

Answer accept_loss(Core& c) {
  if (!c.awaiting.active)
    return refuse(Refusal::Kind::kNoLoss, "ERR This node is not waiting for a takeover of data that it lost");
  serve_what_we_have(c, "An administrator accepted the loss of the data that this primary held.", true);
  c.alone_by_order = true;
  return "OK";
}

}  // namespace guccho::cluster
