// A primary's side: the answer to PSYNC, the cut of a full sync, and the feeds.
#include <algorithm>
#include <utility>

#include "node/base/log.h"
#include "node/base/random.h"
#include "node/replication/full_sync.h"
#include "node/replication/host.h"
#include "node/replication/primary_link.h"
#include "node/replication/replica_feed.h"
#include "node/replication/replication.h"

namespace guccho::replication {

void Replication::log_grew() {
  std::unique_lock turn(turn_, std::try_to_lock);
  if (!turn.owns_lock() || !feed_online()) wake();
}

// By whoever holds the turn. False: something is left for the thread.
bool Replication::feed_online() {
  fed_ = std::max(fed_, node_.replication_log().committed());
  bool all = !full_sync_;
  for (const auto& f : feeds_) all &= f->dead || f->feed_little(fed_);
  make_room();
  return all;
}

void Replication::adopt_replica(net::Stream stream, std::string unsent, std::string unread, ReplicaHello hello,
                                SyncRequest request, commands::Session session) {
  auto shared = std::make_shared<net::Stream>(std::move(stream));
  post([this, shared, unsent = std::move(unsent), unread = std::move(unread), hello = std::move(hello),
        request = std::move(request), session = std::move(session)] {
    auto feed = std::make_unique<ReplicaFeed>(*this, std::move(*shared), unread, hello, request, session);
    ReplicaFeed& f = *feed;
    feeds_.push_back(std::move(feed));
    if (!unsent.empty()) f.send(unsent);
    serve(f, request);
    publish_status();
  });
}

bool Replication::can_continue(const SyncRequest& request) const {
  if (request.old_sync || !node_.replication_log().active()) return false;
  const int64_t position = request.offset - 1;
  const bool ours = request.replication_id == replid_;
  const bool before = request.replication_id == replid2_ && request.offset <= second_offset_;
  return (ours || before) && position >= node_.replication_log().first() &&
         position <= node_.replication_log().committed();
}

void Replication::serve(ReplicaFeed& feed, const SyncRequest& request) {
  feed.knows_field_expiry = knows_field_expiry(feed.hello, feed.ip, *node_.view(), *node_.config());
  const auto timed = [](const store::Keyspace* k) { return k->timed_hashes() != 0; };
  if (!feed.knows_field_expiry && std::ranges::any_of(node_.keyspaces(), timed)) return refuse_for_field_expiry(feed);
  if (node_.uses_other_databases() && is_older_member(feed.hello, feed.ip, *node_.view())) {
    feed.send("-NOMASTERLINK " + std::string(kDatabasesRefusal) + "\r\n");
    return feed.fail(std::string(kDatabasesRefusal));
  }
  if (can_continue(request) && (feed.knows_field_expiry || node_.log_dialect().is_oldest_from(request.offset - 1))) {
    ++partial_ok_;
    log::notice("Partial resynchronization request from {}:{} accepted, from offset {}", feed.ip,
                feed.hello.listening_port, request.offset);
    feed.send(feed.hello.can_psync2 ? "+CONTINUE " + replid_ + "\r\n" : "+CONTINUE\r\n");
    node_.outcomes().with([](auto& state) { state.kept.want_summary(); });
    return feed.go_online(request.offset - 1);
  }
  if (request.offset > 0) ++partial_refused_;
  // An empty primary must not overwrite what a replica may still hold. Redis replicas try again
  // after this answer, and so do ours.
  const cluster::DownReason down = node_.view()->down_reason;
  if (down == cluster::DownReason::kLoading || down == cluster::DownReason::kAwaitingTakeover) {
    feed.send("-LOADING This node does not know yet whether it still has the data of its slots\r\n");
    return feed.fail("its full sync must wait: we do not know yet whether we have our data");
  }
  log::notice("Full resync requested by replica {}:{}", feed.ip, feed.hello.listening_port);
  ++full_syncs_;  // as in Redis one for each replica, also when they share the transfer
  feed.state = ReplicaFeed::State::kWaiting;
  begin_full_sync();
}

// With this code a replica keeps its data, logs the text, and asks again.
void Replication::refuse_for_field_expiry(ReplicaFeed& feed) {
  feed.send("-NOMASTERLINK " + std::string(kFieldExpiryRefusal) + "\r\n");
  feed.fail(std::string(kFieldExpiryRefusal));
}

// One at a time; replicas that ask meanwhile wait for the next one, or come along when the cut is not made yet.
void Replication::begin_full_sync() {
  const auto first =
      std::ranges::find_if(feeds_, [](const auto& f) { return !f->dead && f->state == ReplicaFeed::State::kWaiting; });
  if (full_sync_ || first == feeds_.end()) return;
  full_sync_ = std::make_unique<FullSync>(node_, wakeup_, flavor_of((*first)->hello));
}

void Replication::request_cut(std::function<void()> work) {
  post([this, work = std::move(work)] { cut(work); });
}

void Replication::cut(const std::function<void()>& work) {
  if (node_.stopping()) return;
  if (!node_.replication_log().active() && !link_) {
    // A new history begins, as in Redis when the backlog is made.
    set_id(random_node_id().str());
    replid2_ = std::string(40, '0');
    second_offset_ = -1;
  }
  const auto in_section = [&log = node_.replication_log(), work] {
    if (!log.active()) log.restart(log.head());
    work();
  };
  if (link_) {
    // Nothing more of the primary's stream may be taken between what is applied and the cut.
    link_->settle();
    return node_.run_exclusively(in_section);
  }
  // A worker may take long to come to the section (a script runs): the replicas are served meanwhile.
  node_.request_section([this, in_section, work, links = links_begun_] {
    const std::lock_guard lock(cut_mutex_);
    links == links_begun_ ? in_section() : request_cut(work);
  });
}

// The cut was made.
void Replication::begin_transfer() {
  fed_ = std::max(fed_, node_.replication_log().committed());
  std::vector<ReplicaFeed*> waiting;
  for (const auto& f : feeds_) {
    if (f->dead || f->state != ReplicaFeed::State::kWaiting) continue;
    if (full_sync_->has_timed_fields() && !f->knows_field_expiry) {
      refuse_for_field_expiry(*f);
    } else if (full_sync_->suits(flavor_of(f->hello))) {
      waiting.push_back(f.get());
    }
  }
  full_sync_->begin(std::move(waiting), replid_);
  node_.outcomes().with([](auto& state) { state.kept.want_summary(); });
}

// We follow another node from now on, whose data may replace ours.
void Replication::give_up_cut() {
  if (!full_sync_ || full_sync_->begun()) return;
  full_sync_.reset();
  for (const auto& f : feeds_) {
    if (f->state == ReplicaFeed::State::kWaiting) f->fail("we became a replica");
  }
}

void Replication::feed_all() {
  fed_ = std::max(fed_, node_.replication_log().committed());
  for (const auto& f : feeds_) f->feed(fed_);
  if (!full_sync_) return;
  if (!full_sync_->begun()) {
    if (full_sync_->offset() < 0) return;
    begin_transfer();
  }
  switch (full_sync_->pump()) {
    case FullSync::Progress::kMore:
      return;
    case FullSync::Progress::kDone:
      for (ReplicaFeed* f : full_sync_->feeds()) {
        if (f->dead) continue;
        f->needs_length() ? f->send_file(full_sync_->spool()) : f->transfer_sent();
      }
      break;
    case FullSync::Progress::kFailed:
      for (ReplicaFeed* f : full_sync_->feeds()) f->fail("the full sync failed");
      break;
  }
  full_sync_.reset();
  publish_status();
  begin_full_sync();
}

void Replication::drop_feeds(const std::string& why) {
  for (const auto& f : feeds_) f->fail(why);
}

void Replication::reap() {
  const size_t before = feeds_.size();
  for (const auto& f : feeds_) {
    if (f->dead && full_sync_) full_sync_->forget(f.get());
  }
  std::erase_if(feeds_, [](const auto& f) { return f->dead; });
  if (feeds_.size() != before) publish_status();
}

}  // namespace guccho::replication
