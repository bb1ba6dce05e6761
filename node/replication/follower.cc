// The link begins, diverges, or ends with a promotion.
#include "node/replication/follower.h"

#include <utility>

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/base/random.h"
#include "node/replication/feeder.h"
#include "node/replication/host.h"
#include "node/replication/primary_link.h"

namespace guccho::replication {

Follower::Follower(const ThreadContext& thread, Feeder& feeder) : thread_(thread), node_(thread.node), feeder_(feeder) {
  renew_boot();
}

Follower::~Follower() = default;

void Follower::begin_link(const NodeId& primary) {
  if (thread_.ids.return_to_files(node_.replication_log().head()))
    feeder_.drop_feeds("it must learn the new replication ID");
  link_ = std::make_unique<PrimaryLink>(thread_, *this, feeder_, primary);
  link_up_.store(false);
}

void Follower::promote() {
  if (!link_) return;
  link_->finish();
  if (!node_.erase_kept_boot()) renew_boot();
  // Replicas of the old primary may go on from where they are.
  thread_.ids.branch(diverged_.exchange(false) ? -1 : node_.replication_log().head() + 1);
  feeder_.drop_feeds("it must learn the new replication ID");
  link_.reset();
  link_up_.store(false);
}

void Follower::stop() {
  link_.reset();
}

// It appends in pieces, since this thread must also trim the log.
void Follower::append_received(std::string_view bytes) {
  constexpr size_t kPiece = size_t{1} << 30;
  for (; !bytes.empty(); bytes.remove_prefix(std::min(kPiece, bytes.size()))) {
    node_.replication_log().append(node_.replication_writer(), bytes.substr(0, kPiece));
    node_.wake_aof();
    feeder_.note_log_grew();
    feeder_.make_room();
  }
}

void Follower::renew_boot() {
  boot_.store(random_seed() >> 1 | 1U);
}

void Follower::diverge(std::string_view command, std::string_view why) {
  if (diverged_.load()) return;
  const auto text = std::make_shared<const std::string>(
      fmt::format("ReplicaDiverged: '{}' of the primary's stream cannot be applied: {}", command, why));
  divergence_.store(text);
  if (diverged_.exchange(true)) return;
  renew_boot();
  divergences_.fetch_add(1);
  log::warning("{}. This replica needs a full sync.", *text);
  thread_.wakeup.notify();
}

}  // namespace guccho::replication
