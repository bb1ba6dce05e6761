// The answer to PSYNC, full syncs, and the timeouts of feeds.
#include "node/replication/feeder.h"

#include <algorithm>
#include <utility>

#include "node/base/log.h"
#include "node/replication/full_sync.h"
#include "node/replication/history_suffix.h"
#include "node/replication/host.h"
#include "node/replication/replica_feed.h"

namespace guccho::replication {

bool Feeder::feed_online() {
  note_log_grew();
  bool all = !full_sync_;
  for (const auto& f : feeds_) all &= f->dead || f->feed_little(fed_);
  make_room();
  return all;
}

void Feeder::adopt(std::unique_ptr<ReplicaFeed> feed, std::string_view unsent) {
  ReplicaFeed& f = *feeds_.emplace_back(std::move(feed));
  if (!unsent.empty()) f.send(unsent);
  serve(f, f.request);
  thread_.publish_status();
}

bool Feeder::can_continue(const SyncRequest& request) const {
  if (request.old_sync || !node_.replication_log().active()) return false;
  const int64_t position = request.offset - 1;
  return thread_.ids.includes(request.replication_id, request.offset) && position >= node_.replication_log().first() &&
         position <= node_.replication_log().committed();
}

void Feeder::serve(ReplicaFeed& feed, const SyncRequest& request) {
  feed.unknown_features = unknown_features(feed.hello, *node_.config());
  publish_unknown_features();
  for (const Feature feature : feed.unknown_features) {
    const auto uses_it = [feature](const store::Keyspace* keyspace) { return keyspace->values_with(feature) != 0; };
    if (std::ranges::any_of(node_.keyspaces(), uses_it)) return refuse(feed, refusal_for(feature));
  }
  if (node_.uses_other_databases() && is_other_server(feed.hello, feed.ip, *node_.view()))
    return refuse(feed, kDatabasesRefusal);
  if (can_continue(request) && !node_.log_dialect().find_used(feed.unknown_features, request.offset - 1)) {
    ++counters_.partial_ok;
    log::notice("Partial resynchronization request from {}:{} accepted, from offset {}", feed.ip,
                feed.hello.listening_port, request.offset);
    const std::string id = feed.hello.can_psync2 ? " " + thread_.ids.id() : "";
    feed.send("+CONTINUE" + id + history_suffix(feed.hello, node_.timeline_history()) + "\r\n");
    node_.outcomes().with([](auto& state) { state.kept.want_summary(); });
    return feed.go_online(request.offset - 1);
  }
  if (request.offset > 0) ++counters_.partial_refused;
  // An empty primary must not overwrite what a replica may still hold. Redis replicas try again
  // after this answer, and so do ours.
  if (node_.view()->lacks_valid_data()) {
    feed.send("-LOADING This node does not know yet whether it still has the data of its slots\r\n");
    return feed.fail("its full sync must wait: we do not know yet whether we have our data");
  }
  log::notice("Full resync requested by replica {}:{}", feed.ip, feed.hello.listening_port);
  ++counters_.full_syncs;  // as in Redis one for each replica, also when they share the transfer
  feed.state = ReplicaFeed::State::kWaiting;
  begin_full_sync();
}

// With this code a replica keeps its data, logs the text, and asks again.
void Feeder::refuse(ReplicaFeed& feed, std::string_view reason) {
  feed.send("-NOMASTERLINK " + std::string(reason) + "\r\n");
  feed.fail(std::string(reason));
}

// One at a time; replicas that ask meanwhile wait for the next one, or come along when the cut is not made yet.
void Feeder::begin_full_sync() {
  const auto first =
      std::ranges::find_if(feeds_, [](const auto& f) { return !f->dead && f->state == ReplicaFeed::State::kWaiting; });
  if (full_sync_ || first == feeds_.end()) return;
  full_sync_ = std::make_unique<FullSync>(node_, thread_.wakeup, flavor_of((*first)->hello));
}

// The cut was made.
void Feeder::begin_transfer() {
  note_log_grew();
  std::vector<ReplicaFeed*> waiting;
  for (const auto& f : feeds_) {
    if (f->dead || f->state != ReplicaFeed::State::kWaiting) continue;
    const auto used = std::ranges::find_if(f->unknown_features, [&](Feature each) { return full_sync_->uses(each); });
    if (used != f->unknown_features.end()) {
      refuse(*f, refusal_for(*used));
    } else if (full_sync_->suits(flavor_of(f->hello))) {
      waiting.push_back(f.get());
    }
  }
  full_sync_->begin(std::move(waiting), thread_.ids.id());
  node_.outcomes().with([](auto& state) { state.kept.want_summary(); });
}

// We follow another node from now on, whose data may replace ours.
void Feeder::give_up_cut() {
  if (!full_sync_ || full_sync_->begun()) return;
  full_sync_.reset();
  for (const auto& f : feeds_) {
    if (f->state == ReplicaFeed::State::kWaiting) f->fail("we became a replica");
  }
}

void Feeder::feed_all() {
  note_log_grew();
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
  thread_.publish_status();
  begin_full_sync();
}

void Feeder::drop_feeds(const std::string& why) {
  for (const auto& f : feeds_) f->fail(why);
}

void Feeder::reap() {
  const size_t before = feeds_.size();
  for (const auto& f : feeds_) {
    if (f->dead && full_sync_) full_sync_->forget(f.get());
  }
  std::erase_if(feeds_, [](const auto& f) { return f->dead; });
  if (feeds_.size() == before) return;
  publish_unknown_features();
  thread_.publish_status();
}

void Feeder::publish_unknown_features() {
  std::vector<Feature> features;
  for (const auto& f : feeds_) features.insert(features.end(), f->unknown_features.begin(), f->unknown_features.end());
  node_.set_unknown_features(features);
}

void Feeder::stop() {
  note_log_grew();
  for (const auto& f : feeds_) f->say_goodbye(fed_);
  feeds_.clear();
}

void Feeder::check_timeouts(Instant now) {
  const auto config = node_.config();
  for (const auto& f : feeds_) {
    if (f->dead) continue;
    // repl-assume-field-expiry may have been set since the replica came.
    if (config->repl_assume_field_expiry && f->hello.major_version == 0 &&
        std::erase(f->unknown_features, Feature::kFieldExpiry) != 0)
      publish_unknown_features();
    // Keeps the link alive while a replica waits for its transfer.
    using State = ReplicaFeed::State;
    const bool making = f->state == State::kTransfer && f->needs_length();
    if (f->state == State::kWaiting || making) f->send("\n");
    // Acknowledgements are for PSYNC's dialect; before them, what the socket takes shows that somebody is there.
    const bool acknowledges = (f->state == State::kOnline || f->state == State::kSent) && !f->request.old_sync;
    if (acknowledges && now - f->last_acknowledged > config->repl_timeout) f->fail("timeout");
    if (!acknowledges && f->queued() > 0 && now - f->last_written > config->repl_timeout) {
      f->fail("timeout: it reads nothing");
    }
    if (f->needs_log()) {
      const int64_t behind = fed_ - f->position;
      // As in Redis a replica is not let go for what the backlog holds anyway: it would come back for just that.
      config::BufferLimit limit = config->client_output_replica;
      if (limit.hard != 0) limit.hard = std::max<uint64_t>(limit.hard, config->repl_backlog_size);
      if (is_left_to_memory_limit(*f, now)) limit = {};
      if (f->output_limit.exceeded(limit, static_cast<uint64_t>(behind), now)) {
        f->fail("it is too far behind (client-output-buffer-limit replica)");
      }
    }
  }
  if (node_.replication_log().active()) node_.replication_log().trim(needed_from());
}

void Feeder::note_member(const cluster::ReplicaProgress& progress) {
  if (node_.member_gate().note(progress)) thread_.report_to_core();
  node_.members_advanced();
}

// The replica may have a newer link already.
void Feeder::forget_member(const NodeId& replica, uint64_t boot) {
  const auto is_same = [&](const auto& f) { return !f->dead && f->hello.node == replica && f->boot == boot; };
  if (std::ranges::any_of(feeds_, is_same)) return;
  node_.member_gate().forget(replica, boot);
  if (!thread_.stopping.load()) thread_.report_to_core();
}

}  // namespace guccho::replication
