// Data generations. A primary that comes back without what it held asks its best replica to take over
// and serves nothing meanwhile. The exchange: each heartbeat between Guccho nodes says which data the sender holds; the
// returned primary hears its replicas, names the one with the most data in its heartbeats; that one stands for election
// with FORCEACK, so that voters (Redis' too) vote although the primary is up.
//
// The timeline histories say which copy is the best. Generations and offsets decide only where a history is unknown.
#include "node/cluster/roles/recovery.h"

#include <fmt/core.h>

#include <tuple>

#include "node/cluster/acceptor/acceptor.h"
#include "node/cluster/failures/failure_detector.h"
#include "node/cluster/files/state_files.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/incarnations/incarnations.h"
#include "node/cluster/links/links.h"
#include "node/cluster/persisted.h"
#include "node/cluster/queries/copy.h"
#include "node/cluster/queries/roster_checks.h"
#include "node/cluster/roles/generations.h"
#include "node/cluster/roles/lost_writes.h"
#include "node/cluster/roles/outdated_copy.h"
#include "node/cluster/roles/role_changes.h"
#include "node/cluster/roles/roster.h"
#include "node/cluster/state/candidacy.h"
#include "node/cluster/state/local_data.h"
#include "node/cluster/state/node_facts.h"
#include "node/cluster/state/service_state.h"
#include "node/cluster/voters/voters.h"
#include "node/timelines/comparison.h"

namespace guccho::cluster {
namespace {

// After the first replica that holds our data is heard, others have this long to say that they hold more. A known
// replica that is not suspected has T. Where the best was restarted too and may lack the newest writes, it is
// kBoundedWait.
constexpr Millis kHearOthers{200};
// A candidate that was asked and did not take over by then: ask the best again.
constexpr Millis kAskCandidateAgain{3000};
// With an older copy of the data (a snapshot), or when only nodes that are not known as our replicas are silent, or
// Redis replicas, which cannot tell what they hold, we wait this many T, then serve what we have, as Redis would. While
// a Guccho replica is silent, and we have no data at all or know ours to be outdated, there is no such end: only its
// answer or an administrator's word.
constexpr int kBoundedWait = 10;

}  // namespace

// Ours, or of an earlier primary of our shard whose data we continued: whoever has not synced from us since our
// election holds that, and it is all that is left of what we lost. Of a node that was not heard since we started the
// shard is not known: it may be ours.
bool Recovery::is_our_shards(const NodeId& source) const {
  if (source.is_null()) return false;
  if (source == self_->id) return true;
  const Node* node = nodes_->find(source);
  // A replica that has lost its own file tells a made-up shard until it hears its primary.
  return node == nullptr || node->primary == self_ || node->shard_id.is_null() || node->shard_id == self_->shard_id;
}

// Files that call this node a replica know its present replica as their primary.
bool Recovery::is_of_our_shard(const Node& n) const {
  if (n.primary == self_) return true;
  if (n.owns_slots() || (n.primary != nullptr && n.primary->owns_slots())) return false;
  return n.shard_id == self_->shard_id ||
         (!n.primary_at_start.is_null() && n.primary_at_start == self_->primary_at_start);
}

// A replica that synced before it heard our generation says 0: unknown, so it may. A former primary that offers its own
// data may not have our shard's ID yet.
bool Recovery::holds_our_data(const Node& r) const {
  if (const Origin origin = origin_of(r.told.copy, *self_); origin != Origin::kUnknown) {
    return origin == Origin::kShard && !r.told.is_loading && !r.generation.held_source.is_null();
  }
  return r.generation_heard && (r.generation.held_source == r.id || is_our_shards(r.generation.held_source));
}

// Data that was never out of memory comes first; data that came from us is newer than what an earlier primary left.
bool Recovery::better(const Node& a, const Node* b) const {
  if (b == nullptr) return true;
  if (const std::partial_ordering order = timelines::rank(a.told.copy, b->told.copy); order > 0 || order < 0)
    return order > 0;
  // A copy from files is no worse for that where it reaches further in our stream.
  const auto extends = [&](const Node& one, const Node& other) {
    const bool comparable =
        other.generation.held_source != self_->id || other.generation.held_generation == one.generation.held_generation;
    return comparable && copies_.is_ahead(one, self_->id, other);
  };
  if (extends(a, *b) || extends(*b, a)) return extends(a, *b);
  const auto rank = [&](const Node& n) {
    return std::tuple(!n.generation.held_partial, n.generation.held_source == self_->id, n.generation.held_generation,
                      n.offset);
  };
  return rank(a) > rank(*b);
}

// With an older copy of the data of our own, only a replica that is ahead of it is worth asking.
bool Recovery::holds_more(const Node& r) const {
  const AwaitingTakeover& a = data_.awaiting;
  if (!a.bounded) return true;
  if (origin_of(a.files, *self_) == Origin::kForeign && r.told.copy.last_write > ReplOffset()) return true;
  // An equal copy that never left memory spares the shard the report of a possible loss.
  if (const std::partial_ordering order = timelines::rank(r.told.copy, a.files);
      order != std::partial_ordering::unordered) {
    return order > 0 || (order == 0 && a.outdated && !r.generation.held_partial);
  }
  return r.offset > a.offset || (a.outdated && !r.generation.held_partial);
}

// Looks at every known node, not only at those that we know as replicas: one that began to follow us just before we
// died is not in our nodes.conf yet.
Recovery::Holders Recovery::look_for_holders() {
  Holders h;
  for (const Node* n : *nodes_) {
    const bool redis = failures_->has_answered(*n) && !n->is_guccho();
    if (n == self_ || n->in_handshake() || (redis && n->primary != self_)) continue;
    if (!n->generation_heard) {
      h.unheard = true;
      h.own_unheard |= !redis && is_of_our_shard(*n);
      h.expected |= !redis && n->primary == self_ && !n->has(bus::kFlagPfail | bus::kFlagFail);
      // Whoever owns no slots may have begun to follow us since our nodes.conf was written.
      h.must_wait |= !redis && (n->primary == self_ || !n->owns_slots());
    } else if (n->primary == self_ && holds_our_data(*n) && holds_more(*n)) {
      const bool askable = links_->is_open(*n) && !n->failed();
      if (askable && better(*n, h.best)) h.best = n;
      h.unreachable |= !askable;
      h.must_wait |= !askable;
    }
    // It may have all that we lost, and still load it.
    if (n->primary == self_ && (n->generation.receiving || n->told.is_loading)) h.unreachable = h.must_wait = true;
    if (n->primary != self_) continue;
    const Origin origin = origin_of(n->told.copy, *self_);
    h.foreign |= origin == Origin::kForeign;
    // A replica that could not store the shard's last root offers nothing until it has heard that root again.
    const TimelineName its_root = n->told.receivers_root.name;
    if (origin == Origin::kShard && its_root != TimelineName() && its_root != self_->root.name) {
      h.unreachable = h.must_wait = true;
    }
  }
  return h;
}

void Recovery::record_loss_by_restart(bool older_copy) {
  if (!self_->owns_slots()) return;
  lost_writes_.record_loss(older_copy ? DataLoss::Kind::kRestartedFromFiles : DataLoss::Kind::kRestartedEmpty);
}

void Recovery::serve_what_we_have(const std::string& why, bool loss_accepted) {
  step_->log(LogLevel::kWarning, why);
  record_loss_by_restart(data_.awaiting.bounded);
  outdated_copy_.end();
  data_.awaiting = AwaitingTakeover();
  data_.shard_made_up = false;
  if (loss_accepted) own_.loss_accepted = true;
  own_.held = {.source = self_->id, .generation = own_.generation};
  files_->must_save_state_file();
  step_->changed(Urgency::kNow);
}

void Recovery::name_candidate(const Node& candidate) {
  data_.awaiting.candidate = candidate.id;
  data_.awaiting.asked_at = now();
  step_->notice(
      fmt::format("This primary was restarted without its data: asking replica {} (generation {}, offset {}) to "
                  "take over.",
                  candidate.id.view(), candidate.generation.held_generation.value, candidate.offset.value));
  gossip_->ping_replicas();
}

// Where a roster binds, only a member has each acknowledged write. So the members are waited for without a limit.
// False: none is left, and any replica may hold the best copy.
bool Recovery::turn_to_members() {
  AwaitingTakeover& a = data_.awaiting;
  const bus::Roster* roster = acceptor_->in_sync_sets().binding(self_->id);
  if (roster == nullptr) {
    // This node may have lost its own file. The voters answer with the newest roster.
    const bool has_forgotten =
        voters_->has_forgotten() && config_.acknowledge_replica && acceptor_->in_sync_sets().of(self_->id) == nullptr;
    if (has_forgotten) acceptor_->void_in_sync_sets_of(self_->id, ConfigEpoch());
    return has_forgotten;
  }
  const Node* best = nullptr;
  bool pending = false;
  for (const bus::Roster::Entry& member : acceptor_->in_sync_sets().members_of(self_->id)) {
    const Node* n = nodes_->find(member.node);
    if (n == nullptr || (n->generation_heard && n->generation.boot != member.boot)) continue;
    pending = true;
    const bool is_ready = n->generation_heard && !n->told.is_loading && n->primary == self_;
    if (is_ready && links_->is_open(*n) && !n->failed() && better(*n, best)) best = n;
  }
  a.no_member_left = !pending && (rosters_.is_confirmed() || !self_->owns_slots());
  if (best != nullptr && (a.candidate.is_null() || now() - a.asked_at >= kAskCandidateAgain)) name_candidate(*best);
  return !a.no_member_left;
}

void Recovery::load_as_primary(const DatasetLoaded& e) {
  using Outcome = DatasetLoaded::Outcome;
  const bool known = own_.generation.value != 0;
  // What was complete when it was saved may itself have been what was left after a loss.
  const bool was_whole = own_.held.source == self_->id && !own_.outdated;
  // An owner of slots whose generation is not known (our own file was lost, or redis-server wrote the nodes.conf) held
  // data, as far as anybody can tell: whatever was loaded, a replica may hold more.
  const bool lost = known ? e.outcome != Outcome::kComplete || !was_whole : self_->owns_slots();
  const bool older_copy =
      e.outcome == Outcome::kPartial || ((!known || own_.outdated) && e.outcome == Outcome::kComplete);
  own_.generation = generations_.next_generation();
  // An accepted loss stays accepted, since a replica may not have synced yet.
  own_.loss_accepted &= !lost;
  files_->must_save_state_file();
  if (!lost) {
    own_.held = {.source = self_->id, .generation = own_.generation};
    begin_restart_check();
    return;
  }
  own_.base = own_.generation;
  if (nodes_->size() == 1) {
    outdated_copy_.end();
    record_loss_by_restart(older_copy);
    own_.held = {.source = self_->id, .generation = own_.generation};
    data_.shard_made_up = false;
    return;
  }
  own_.held = {};
  data_.awaiting = AwaitingTakeover{.active = true,
                                    .bounded = older_copy,
                                    .outdated = e.outdated,
                                    .offset = e.offset,
                                    .files = e.history,
                                    .since = now()};
  step_->log(LogLevel::kWarning,
             fmt::format("This primary was restarted {}. It serves nothing until its replicas have said "
                         "what they hold.",
                         !known       ? "and does not know which data it held"
                         : older_copy ? "from files that may lack its last writes"
                                      : "without the data it held"));
}

void Recovery::on_event(const DatasetLoaded& e) {
  data_.loaded = true;
  data_.history = e.history;
  data_.non_empty = e.non_empty;
  data_.replication.offset = e.offset;
  step_->changed(Urgency::kNow);
  if (self_->is_primary()) {
    load_as_primary(e);
    return;
  }
  if (e.outcome == DatasetLoaded::Outcome::kNothing && own_.held != HeldData()) {
    own_.held = {};
    files_->save_state_file();
  }
  // Data whose origin was not written before we stopped: of which generation is unknown, so our primary may ask for it.
  // Files without keys are no such data: they may be older than the first sync.
  if (e.outcome != DatasetLoaded::Outcome::kNothing && !e.non_empty.empty() && own_.held.source.is_null() &&
      self_->primary != nullptr) {
    own_.held = {.source = self_->primary->id, .generation = DataGeneration()};
    files_->save_state_file();
  }
  // Whatever was loaded, the primary may have gone on without us.
  data_.held_partial = e.outcome != DatasetLoaded::Outcome::kNothing;
  if (self_->primary != nullptr) {
    step_->emit(SetReplicaOf{.primary = self_->primary->id, .reason = "as before the restart"});
    if (self_->primary->version.knows_histories()) gossip_->send_ping(*self_->primary);
  }
}

void Recovery::await_better_copy(const TimelineHistory& files) {
  step_->mark(Mark::kFilesOutdated);
  outdated_copy_.note(self_->config_epoch);
  own_.base = own_.generation;
  own_.held = {};
  files_->must_save_state_file();
  step_->changed(Urgency::kNow);
  data_.awaiting = {
      .active = true, .bounded = true, .offset = files.end, .files = files, .since = now(), .has_complete_files = true};
  tick();
}

void Recovery::tick() {
  AwaitingTakeover& a = data_.awaiting;
  if (incarnations_->is_duplicate()) a.since = now();  // the replicas answer another process
  if (!a.active || incarnations_->is_duplicate() || turn_to_members()) return;
  const Holders holders = look_for_holders();
  if (holders.best != nullptr) {
    if (!a.first_holder_heard) a.first_holder_heard = now();
    const Millis others = holders.expected ? std::max(kHearOthers, config_.node_timeout) : kHearOthers;
    const Micros wait = holders.best->generation.held_partial ? config_.node_timeout * kBoundedWait : others;
    const bool heard_enough = (!holders.unheard && !holders.unreachable) || now() - *a.first_holder_heard >= wait;
    const bool ask = a.candidate.is_null() ? heard_enough : now() - a.asked_at >= kAskCandidateAgain;
    if (ask) name_candidate(*holders.best);
    step_->wake_at(*a.first_holder_heard + wait);
    return;
  }
  // Outdated files may not know the shard's replicas, but those would have called by then.
  const int timeouts = own_.outdated && self_->replicas.empty() ? 1 : kBoundedWait;
  const bool time_is_up = now() - a.since > config_.node_timeout * timeouts;
  if (own_.outdated && (holders.own_unheard || holders.unreachable)) return;
  if (!holders.unheard && !holders.unreachable) {
    // Replicas with less than our older copy may replace what they have by it.
    serve_what_we_have(a.bounded ? "No replica holds more than the files of this primary: it serves them."
                                 : "No replica holds the data that this primary lost: it serves what it has.",
                       a.bounded || holders.foreign);
  } else if (time_is_up && (a.bounded || !holders.must_wait)) {
    serve_what_we_have("No replica took over in time: this primary serves the data that it has.", true);
  }
}

void Recovery::on_generation(const Node& sender) {
  // A successor without slots takes none away, so no other rule would end the wait.
  if (data_.awaiting.active && sender.is_primary() && !self_->owns_slots()) {
    const bool was_elected = sender.shard_id == self_->shard_id && sender.config_epoch > self_->config_epoch;
    if (data_.awaiting.candidate == sender.id || was_elected) roles_.follow(sender, "it has taken over our shard");
  }
  if (data_.awaiting.active && sender.primary == self_) tick();
  lost_writes_.note_primary_offset(sender);
  const bus::GenerationInfo& g = sender.generation;
  HeldData& held = own_.held;
  // We synced before we knew what the primary's data is called.
  if (self_->primary == &sender && held.source == sender.id && held.generation.value == 0 && !g.awaiting_takeover) {
    held.generation = g.generation;
    files_->save_state_file();
  }
  if (self_->primary != &sender) return;
  if (!g.awaiting_takeover || g.candidate != self_->id) {
    if (manual_.until) manual_.until = std::min<Instant>(*manual_.until, now() + config_.manual_failover_timeout);
    return;
  }
  if (!data_.loaded) return;  // until then `held` is what the last run held
  const Origin origin = origin_of(data_.history, sender);
  const NodeId source = copies_.offered_copy().source;
  const bool has_its_data =
      origin == Origin::kUnknown ? held.source == sender.id || is_our_shards(source) : !source.is_null();
  if (!has_its_data && !roster_checks_.is_member()) return;
  if (manual_.until && manual_.accepts_loss == g.names_non_member) {
    // The primary serves nothing meanwhile, so the election may take as long as slow disks need.
    if (manual_.may_start) manual_.until = now() + std::max(config_.manual_failover_timeout, election_.deadline());
    return;
  }
  step_->notice(fmt::format("Primary {} lost its data and asks us to take over.", sender.id.view()));
  election_.cancel();
  manual_ = ManualFailover{.until = now() + config_.manual_failover_timeout, .may_start = true};
  manual_.accepts_loss = g.names_non_member;
}

Answer Recovery::accept_loss() {
  if (!data_.awaiting.active)
    return refuse(Refusal::Kind::kNoLoss, "ERR This node is not waiting for a takeover of data that it lost");
  serve_what_we_have("An administrator accepted the loss of the data that this primary held.", true);
  voters_->note_alone_by_order();
  return "OK";
}

void Recovery::begin_restart_check() {
  if (!self_->owns_slots() || nodes_->size() == 1 || !data_.history.is_known()) return;
  data_.restart = {.files = data_.history, .since = now(), .waits = true};
}

}  // namespace guccho::cluster
