// A replica's side: the link begins, diverges, or ends with a promotion.
#include <utility>

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/base/random.h"
#include "node/replication/host.h"
#include "node/replication/primary_link.h"
#include "node/replication/replication.h"

namespace guccho::replication {

void Replication::follow(NodeId primary) {
  follows_ = true;
  for (const commands::Deferred& waiter : waiters_.take_all()) node_.end_wait_by_role(waiter);
  post([this, primary] {
    give_up_cut();
    if (link_ && link_->primary() == primary) return link_->refresh_address();
    if (link_) link_->finish();
    log::notice("Following {}", primary.view());
    {
      const std::lock_guard lock(cut_mutex_);
      ++links_begun_;
    }
    // Nothing was written since the start, and the primary can only know the ID of the files.
    if (std::exchange(restarted_, false) && second_offset_ == node_.replication_log().head() + 1) {
      set_id(std::exchange(replid2_, std::string(40, '0')));
      second_offset_ = -1;
      drop_feeds("it must learn the new replication ID");
    }
    link_ = std::make_unique<PrimaryLink>(*this, primary);
    link_up_.store(false);
    publish_status();
  });
}

void Replication::diverge(std::string_view command, std::string_view why) {
  if (diverged_.load()) return;
  const auto text = std::make_shared<const std::string>(
      fmt::format("ReplicaDiverged: '{}' of the primary's stream cannot be applied: {}", command, why));
  divergence_.store(text);
  if (diverged_.exchange(true)) return;
  renew_boot();
  divergences_.fetch_add(1);
  log::warning("{}. This replica needs a full sync.", *text);
  wakeup_.notify();
}

void Replication::introduce_again() {
  post([this] {
    if (link_) link_->introduce_again();
  });
}

void Replication::promote(std::function<void()> done) {
  if (!std::exchange(follows_, false)) return done();
  post([this, done = std::move(done)] {
    if (link_) {
      link_->finish();
      if (!node_.erase_kept_boot()) renew_boot();
      // A new history that continues the old one: replicas of the old primary may go on from where they are.
      replid2_ = replid_;
      second_offset_ = diverged_.exchange(false) ? -1 : node_.replication_log().head() + 1;
      set_id(random_node_id().str());
      drop_feeds("it must learn the new replication ID");
      link_.reset();
      link_up_.store(false);
    }
    publish_status();
    answer_waiters(monotonic_now());  // what other replicas acknowledged counts no more
    done();
  });
  if (!thread_.joinable()) {
    const std::lock_guard turn(turn_);
    take_posted();
  }
}

}  // namespace guccho::replication
