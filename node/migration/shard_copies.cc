// Both ends of the question.
#include "node/migration/shard_copies.h"

#include <fmt/core.h>

#include <algorithm>

#include "node/base/clock.h"
#include "node/migration/host.h"
#include "node/migration/worker_visit.h"

namespace guccho::migration {
namespace {

constexpr Micros kLookAtStream{200};
constexpr Millis kConnectLimit{1000};
constexpr Millis kConnectAgain{200};

std::unexpected<NotYet> not_yet(std::string reason, bool for_good = false) {
  return std::unexpected(NotYet{std::move(reason), for_good});
}

}  // namespace

Confirmed OwnCopy::has_applied(const NodeId& primary, const std::string& id, int64_t offset, Instant until) const {
  for (;;) {
    const auto view = node_.view();
    const commands::ReplicationStatus status = node_.replication_status();
    const bool follows = view->self().primary_id == primary;
    const bool in_sync = follows && view->held.source == primary && status.link_state == "connected" &&
                         status.replication_id == id && !node_.has_diverged();
    if (in_sync && status.applied.value >= offset) return {};
    if (monotonic_now() >= until || !pause_for(stop_, in_sync ? kLookAtStream : 10 * kLookAtStream)) {
      return not_yet(!follows ? "it does not follow the target" : in_sync ? "it lags" : "it is not in sync");
    }
  }
}

Confirmed OwnCopy::is_logged() const {
  const Status synced = node_.sync_aof();
  return synced ? Confirmed() : not_yet(synced.error().text, true);
}

Confirmed OwnCopy::is_saved(const std::string& name, Instant until) {
  // A start loads the AOF where there is one.
  if (const auto config = node_.config(); config->appendonly || config->save.empty()) return {};
  if (std::exchange(save_name_, name) != name) {
    const auto promise = std::make_shared<std::promise<Status>>();
    save_ = promise->get_future();
    node_.save_snapshot([promise](const Status& saved) { promise->set_value(saved); });
  }
  if (save_.wait_for(until - monotonic_now()) != std::future_status::ready) return not_yet("it writes its snapshot");
  if (save_.get()) return {};
  save_name_.clear();
  return not_yet("its snapshot failed: " + save_.get().error().text, true);
}

void ShardCopies::doubt() {
  for (auto& [id, peer] : peers_) peer.confirmed = {};
}

void ShardCopies::ask(const NodeId& id, Peer& peer, const Question& question, Instant until) {
  if (peer.asked || peer.confirmed.covers(question)) return;
  if (!peer.link && monotonic_now() >= peer.connect_at) {
    peer.link = std::make_unique<PeerLink>(id, stop_);
    (void)peer.link->open(node_, kConnectLimit);  // listen() finds a failure
  }
  if (!peer.link) return;
  const auto patience = std::max<int64_t>(std::chrono::floor<Millis>(until - monotonic_now()).count(), 1);
  peer.link->ask({"CLUSTER", "IMPORTSLOTS", question.saved ? "KEEP" : "HAVE", node_.my_id().str(),
                  node_.replication_status().replication_id, std::to_string(patience),
                  std::to_string(question.offset)});
  peer.asked = question;
  (void)peer.link->wait(Instant(), SIZE_MAX);
}

void ShardCopies::listen(Peer& peer, Instant until) {
  if (!peer.asked) return;
  const Result<bool> answered = peer.link->wait(until);
  if (answered && !*answered) return;
  const Question question = *std::exchange(peer.asked, std::nullopt);
  peer.trouble = !answered                      ? answered.error().text
                 : peer.link->answer() == "+OK" ? ""
                                                : plain_error(peer.link->answer());
  if (peer.trouble.empty()) peer.confirmed = question;
  if (answered) return;
  peer.link.reset();
  peer.connect_at = monotonic_now() + kConnectAgain;
}

std::expected<std::vector<NodeId>, NotYet> ShardCopies::confirm(int64_t offset, const std::string& save,
                                                                Instant until) {
  const Question question{.offset = offset, .saved = !save.empty()};
  std::vector<NodeId> ids = node_.view()->shard_peers;
  for (const NodeId& id : ids) {
    listen(peers_[id], Instant());
    ask(id, peers_[id], question, until);
  }
  Confirmed own = own_.is_logged();
  if (own && question.saved) own = own_.is_saved(save, until);
  if (!own)
    return not_yet(fmt::format("the target {}: {}", node_.my_id().view(), own.error().reason), own.error().for_good);
  for (const NodeId& id : ids) {
    Peer& peer = peers_[id];
    // The first answer may be to an earlier question.
    for (int round = 0; round < 2 && !peer.confirmed.covers(question) && monotonic_now() < until; ++round) {
      ask(id, peer, question, until);
      listen(peer, until);
    }
    if (peer.confirmed.covers(question)) continue;
    pause_for(stop_, std::chrono::duration_cast<Micros>(until - monotonic_now()));
    return not_yet(fmt::format("replica {} of the target does not confirm the keys{}{}", id.view(),
                               peer.trouble.empty() ? "" : ": ", peer.trouble));
  }
  return ids;
}

}  // namespace guccho::migration
