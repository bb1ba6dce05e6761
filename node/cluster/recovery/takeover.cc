// A primary that returns without all of its data asks the replica with the best copy to take over.
#include <fmt/core.h>

#include "node/cluster/acceptor/acceptor.h"
#include "node/cluster/acceptor/in_sync_sets.h"
#include "node/cluster/copy/local_copy.h"
#include "node/cluster/failover/manual_failover.h"
#include "node/cluster/gossip/gossip.h"
#include "node/cluster/in_sync/in_sync_replicas.h"
#include "node/cluster/incarnations/incarnations.h"
#include "node/cluster/invariant.h"
#include "node/cluster/links/links.h"
#include "node/cluster/recovery/recovery.h"
#include "node/cluster/roles/roles.h"
#include "node/cluster/voters/voters.h"

namespace guccho::cluster {
namespace {

// Once one replica has reported that it has the data, the others get at least this long to report a better copy.
constexpr Millis kHearOthers{200};
constexpr Millis kAskCandidateAgain{3000};
// The length of a limited wait for silent nodes, in node timeouts.
constexpr int kBoundedWait = 10;

DataLoss::Kind kind_of_loss(bool has_files) {
  return has_files ? DataLoss::Kind::kRestartedFromFiles : DataLoss::Kind::kRestartedEmpty;
}

}  // namespace

bool Recovery::has_settled_data() const {
  return self_->is_primary() && copy_->is_loaded() && !is_awaiting_takeover() && !is_asking_replicas() &&
         !incarnations_->is_duplicate();
}

bool Recovery::has_outdated_complete_files() const {
  const auto* wait = std::get_if<AwaitingTakeover>(&state_);
  return wait != nullptr && wait->files && wait->files->looked_complete;
}

void Recovery::describe(bus::GenerationInfo& info) const {
  const auto* wait = std::get_if<AwaitingTakeover>(&state_);
  if (wait == nullptr) return;
  info.awaiting_takeover = true;
  info.candidate = wait->candidate;
  info.names_non_member = wait->has_no_in_sync_replica;
}

void Recovery::on_loaded(const DatasetLoaded& e) {
  const bool is_complete = e.outcome == DatasetLoaded::Outcome::kComplete;
  // The state file has a *data generation*, a number that identifies the data that this node held as a primary. The
  // number is missing if the state file is gone, or if redis-server wrote nodes.conf.
  const bool is_known = copy_->has_generation();
  // A node that starts with lost data stops naming itself as the source of its data. So `was_whole` is false if the
  // previous process stopped before such a loss was resolved. It is also false if the copy is outdated.
  const bool was_whole = copy_->held().source == self_->id && !copy_->is_outdated();
  // Without a generation, this node cannot tell what it held. So it assumes a loss if it owns slots.
  const bool has_lost_data = is_known ? !is_complete || !was_whole : self_->owns_slots();
  const bool has_files =
      e.outcome == DatasetLoaded::Outcome::kPartial || (is_complete && (!is_known || copy_->is_outdated()));
  copy_->begin_generation(has_lost_data);
  if (!has_lost_data) {
    if (self_->owns_slots() && nodes_->size() > 1 && copy_->history().is_known())
      state_ = AskingReplicas{{copy_->history(), now()}};
    return;
  }
  if (nodes_->size() == 1) return copy_->serve_after_loss(kind_of_loss(has_files), false);
  AwaitingTakeover wait{.since = now()};
  if (has_files) wait.files = {e.history, e.offset, e.outdated};
  state_ = std::move(wait);
  step_->log(
      LogLevel::kWarning,
      fmt::format("This primary was restarted {}. It serves nothing until its replicas have said what they hold.",
                  !is_known   ? "and does not know which data it held"
                  : has_files ? "from files that may lack its last writes"
                              : "without the data it held"));
}

void Recovery::serve_own_data(std::string why, bool is_loss_accepted) {
  step_->log(LogLevel::kWarning, std::move(why));
  copy_->serve_after_loss(kind_of_loss(std::get<AwaitingTakeover>(state_).files.has_value()), is_loss_accepted);
  state_ = Settled{};
  step_->changed(Urgency::kNow);
}

void Recovery::ask_to_take_over(AwaitingTakeover& wait, const Node& candidate) {
  wait.candidate = candidate.id;
  wait.asked_at = now();
  step_->notice(fmt::format(
      "This primary was restarted without its data: asking replica {} (generation {}, offset {}) to take over.",
      candidate.id.view(), candidate.generation.held_generation.value, candidate.offset.value));
  gossip_->ping_replicas();
}

// Asks the best in-sync replica to take over, and returns true while this primary must keep waiting. The wait has no
// limit, since only an in-sync replica has every acknowledged write. Returns false if the shard has no in-sync set, or
// if every replica in the set has lost its copy or has been removed from the cluster.
bool Recovery::wait_for_in_sync_replicas(AwaitingTakeover& wait) {
  const InSyncSets& sets = acceptor_->in_sync_sets();
  if (sets.binding(self_->id) == nullptr) {
    // If this node has lost its state file, it cannot tell whether it had an in-sync set. To find out, it proposes an
    // empty set. A voter that has stored the lost set returns that set in its answer.
    const bool may_have_lost_set = voters_->has_forgotten() && in_sync_->is_required() && sets.of(self_->id) == nullptr;
    if (may_have_lost_set) acceptor_->void_in_sync_sets_of(self_->id, ConfigEpoch());
    return may_have_lost_set;
  }
  const Node* best = nullptr;
  bool some_may_hold_data = false;
  for (const InSyncSet::Entry& member : sets.members_of(self_->id)) {
    const Node* n = nodes_->find(member.node);
    if (n == nullptr || (n->generation_heard && n->generation.boot != member.boot)) continue;
    some_may_hold_data = true;
    const bool is_ready = n->generation_heard && !n->told.is_loading && n->primary == self_;
    if (is_ready && links_->is_open(*n) && !n->failed() && is_better(*n, best)) best = n;
  }
  // Even if no listed replica has the data, keep waiting until a majority of the voters has confirmed the set. A voter
  // could know a newer set that lists other replicas.
  // Voters of another server confirm nothing.
  wait.has_no_in_sync_replica =
      !some_may_hold_data && (in_sync_->is_confirmed() || !self_->owns_slots() || !in_sync_->fallback().empty());
  if (best != nullptr && (wait.candidate.is_null() || now() - wait.asked_at >= kAskCandidateAgain))
    ask_to_take_over(wait, *best);
  return !wait.has_no_in_sync_replica;
}

// Asks the replica with the best copy to take over, once the silent nodes have had time to report a better copy. The
// wait is much longer if the best copy so far was loaded from files, since such a copy may lack the last writes.
void Recovery::ask_best_holder(AwaitingTakeover& wait, const Holders& holders) {
  if (!wait.first_holder_at) wait.first_holder_at = now();
  const Millis for_others = holders.silent_replica_is_up ? std::max(kHearOthers, config_.node_timeout) : kHearOthers;
  const Instant until = *wait.first_holder_at +
                        (holders.best->generation.held_partial ? config_.node_timeout * kBoundedWait : for_others);
  const bool has_heard_enough = (!holders.some_silent && !holders.some_unavailable) || now() >= until;
  if (wait.candidate.is_null() ? has_heard_enough : now() - wait.asked_at >= kAskCandidateAgain)
    ask_to_take_over(wait, *holders.best);
  step_->wake_at(until);
}

void Recovery::tick() {
  auto* wait = std::get_if<AwaitingTakeover>(&state_);
  if (wait == nullptr) return;
  if (incarnations_->is_duplicate()) {
    // Another process runs with this node's ID and receives the replicas' reports. Their silence here proves nothing,
    // so restart the wait.
    wait->since = now();
    return;
  }
  if (wait_for_in_sync_replicas(*wait)) return;
  const Holders holders = find_holders(*wait);
  if (holders.best != nullptr) return ask_best_holder(*wait, holders);
  // If our copy is known to be outdated, wait for the shard's other nodes without a limit.
  if (copy_->is_outdated() && (holders.silent_in_shard || holders.some_unavailable)) return;
  // All nodes have answered and no replica has more data, so serve. Replicas refuse to sync from a primary that has
  // lost data, unless the loss is marked as accepted. Set the mark if replicas may have data that the sync must
  // overwrite: this primary serves old files, or some replica's data is unrelated to the shard's data.
  if (!holders.some_silent && !holders.some_unavailable) {
    return serve_own_data(wait->files ? "No replica holds more than the files of this primary: it serves them."
                                      : "No replica holds the data that this primary lost: it serves what it has.",
                          wait->files || holders.some_foreign);
  }
  // If our copy is outdated and we know of no replica, wait only one node timeout. That is long enough for a replica
  // that our old files do not list to contact us.
  const int timeouts = copy_->is_outdated() && self_->replicas.empty() ? 1 : kBoundedWait;
  if (now() - wait->since > config_.node_timeout * timeouts && (wait->files || !holders.forbids_timeout)) {
    serve_own_data("No replica took over in time: this primary serves the data that it has.", true);
  }
}

void Recovery::on_generation(const Node& sender) {
  const auto* wait = std::get_if<AwaitingTakeover>(&state_);
  if (wait == nullptr) return;
  // A primary normally follows its elected replica on losing its slots to that replica. A primary without slots has
  // none to lose, so it follows as soon as a heartbeat shows that the replica was elected.
  const bool was_elected =
      wait->candidate == sender.id || (sender.shard_id == self_->shard_id && sender.config_epoch > self_->config_epoch);
  if (sender.is_primary() && !self_->owns_slots() && was_elected)
    return roles_->follow(sender, "it has taken over our shard");
  if (sender.primary == self_) tick();
}

void Recovery::on_generation_of_primary() {
  const Node& primary = *self_->primary;
  const bus::GenerationInfo& g = primary.generation;
  if (!g.awaiting_takeover || g.candidate != self_->id) return manual_failover_->limit_to_timeout();
  if (!copy_->is_loaded()) return;
  const NodeId source = copy_->offered_copy().source;
  const bool has_its_data = copy_->origin_of(copy_->history(), primary) == Origin::kUnknown
                                ? copy_->held().source == primary.id || is_of_this_shard(source)
                                : !source.is_null();
  if (has_its_data || in_sync_->is_in_sync()) manual_failover_->on_takeover_request(g.names_non_member);
}

Answer Recovery::handle(const request::AcceptLoss&) {
  if (!is_awaiting_takeover())
    return refuse(Refusal::Kind::kNoLoss, "ERR This node is not waiting for a takeover of data that it lost");
  serve_own_data("An administrator accepted the loss of the data that this primary held.", true);
  voters_->note_alone_by_order();
  return "OK";
}

void Recovery::on_demotion(const Node& new_primary) {
  if (!is_awaiting_takeover()) return;
  if (std::get<AwaitingTakeover>(state_).files) copy_->offer_old_files(new_primary);
  state_ = Settled{};
}

void Recovery::check() const {
  require(!step_->view->cluster_ok || (copy_->is_loaded() && !is_awaiting_takeover() && !is_asking_replicas()),
          "a node without its data serves nothing");
}

}  // namespace guccho::cluster
