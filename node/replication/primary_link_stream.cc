// The stream of a link that is in sync: its commands, and the acknowledgements.
#include <algorithm>
#include <utility>

#include "node/base/log.h"
#include "node/commands/dialects.h"
#include "node/commands/log_notes.h"
#include "node/replication/feeder.h"
#include "node/replication/follower.h"
#include "node/replication/host.h"
#include "node/replication/primary_link.h"
#include "node/replication/primary_orders.h"
#include "node/resp/writer.h"

namespace guccho::replication {
namespace {

constexpr Millis kAckPeriod(100);

}  // namespace

void PrimaryLink::take_order(std::span<const std::string_view> request) {
  std::optional<cluster::PrimaryOrder> order = parse_order(request);
  if (!order) return;
  if (order->kind != cluster::PrimaryOrder::Kind::kTakeOver) return thread_.node.tell_core(std::move(*order));
  named_successor_ = order->node == thread_.node.view()->self().id;
}

bool PrimaryLink::take_outcomes(std::string_view record, size_t bytes_behind) {
  SharedOutcomes& shared = thread_.node.outcomes();
  if (const std::optional<outcomes::BatchRecord> batch = outcomes::parse_batch(record)) {
    if (batch->covered_bytes > bytes_behind) return false;
    shared.with([&](auto& state) { state.kept.take_batch(*batch); });
  } else if (record.starts_with(outcomes::kSummaryPrefix)) {
    shared.with([&](auto& state) { state.kept.read_summary(record); });
  }
  return true;
}

void PrimaryLink::take_stream() {
  resp::ParserLimits limits;
  limits.max_bulk_length = UINT32_MAX;  // what a batch's lengths can say
  size_t boundary = 0;
  size_t last_write = 0;
  std::optional<timelines::EpochRecord> epoch_record;
  resp::ParseStatus status;
  while ((status = parser_.next(in_.view().substr(scanned_), limits)) == resp::ParseStatus::kCommand) {
    if (const auto args = parser_.args(); args.size() == 2 && args[0] == "PING") {
      if (!take_outcomes(args[1], in_.size() - scanned_ - parser_.consumed())) break;
      if (const auto record = timelines::parse_epoch_record(args[1])) epoch_record = record;
    }
    if (!parser_.args().empty() && !follower_.has_diverged()) {
      thread_.node.log_dialect().note(parser_.args());
      named_successor_ = false;
      commands::is_cluster_order(parser_.args()) ? take_order(parser_.args()) : applier_.take(parser_.args());
    }
    // What follows may mean something else here: it may be of another database.
    if (follower_.has_diverged()) break;
    scanned_ += parser_.consumed();
    if (applier_.in_transaction()) continue;
    boundary = scanned_;
    if (!commands::is_log_note(parser_.args())) last_write = boundary;
  }
  if (boundary != 0) {
    oplog::ReplicationLog& log = thread_.node.replication_log();
    if (last_write != 0)
      log.note_write(thread_.node.replication_writer(), log.head() + static_cast<int64_t>(last_write));
    follower_.append_received(in_.view().substr(0, boundary));
    if (epoch_record) thread_.node.log_history().apply(*epoch_record);
    in_.consume(boundary);
    scanned_ -= boundary;
    if (in_.capacity() > 4 * kKeptInput && in_.size() <= kKeptInput) {
      resp::Buffer rest;
      rest.append(in_.view());
      in_.swap(rest);
    }
    applier_.advance(static_cast<int64_t>(boundary));
    feeder_.feed_all();
  }
  // Commands before the mistake count: they are applied, and are not to be asked for again.
  if (status == resp::ParseStatus::kError) disconnect("the stream is malformed: " + parser_.error());
}

void PrimaryLink::acknowledge(Instant now) {
  const int64_t applied = applier_.applied_offset();
  // After the offset was read: a worker tells of a failure before it tells of its progress.
  if (follower_.has_diverged()) return back_off(follower_.divergence());
  const bool requested = applier_.acknowledgement_requested();
  if (requested || thread_.node.view()->primary_keeps_roster()) pacer_.note_waiter(now);
  const int64_t in_file = std::min(follower_.in_file(), applied);
  // A request may be that of a WAITAOF, which waits for the sync behind it.
  const bool synced_since = in_file > acknowledged_in_file_ && acknowledged_in_file_ < requested_at_;
  const bool moved = applied != acknowledged_ || in_file != acknowledged_in_file_;
  const bool due =
      now - last_ack_ >= Millis(1000) || requested || synced_since || (moved && now - last_ack_ >= kAckPeriod);
  if (!due) return;
  // An explicit request is answered for everything before it.
  if (requested && applied != applier_.read_offset()) return;
  applier_.acknowledged();
  acknowledged_ = applied;
  acknowledged_in_file_ = in_file;
  if (requested) requested_at_ = applied;
  last_ack_ = now;
  resp::Buffer b;
  const std::string offset = std::to_string(applied);
  const std::string file_offset = std::to_string(in_file);
  const std::string_view request[] = {"REPLCONF", "ACK", offset, "FACK", file_offset};
  resp::append_request(b, std::span(request).first(in_file < 0 ? 3 : 5));
  send(b.view());
}

// The link stays, since the primary's buffer spares a full sync after the stall.
void PrimaryLink::review_stall(Instant now) {
  const int64_t applied = applier_.applied_offset();
  const bool has_unapplied = applied != applier_.read_offset();
  const bool has_waiting_writes = state_ == State::kOnline && (has_unapplied || !reading_);
  const Micros stalled_for = stall_watch_.measure(now, applied, has_waiting_writes);
  const bool is_stalled = stalled_for > Micros(0) && stalled_for > thread_.node.config()->cluster_node_timeout;
  if (is_stalled == (follower_.stall_cause() != nullptr)) return;
  if (!is_stalled) {
    follower_.set_stall_cause(nullptr);
    if (state_ == State::kOnline) log::notice("This replica applies its primary's writes again");
    return;
  }
  const char* cause = has_unapplied
                          ? "ReplicaStalled: a script or a long command keeps it from applying writes"
                          : "ReplicaStalled: it lacks memory for its primary's writes, or its AOF is too slow";
  follower_.set_stall_cause(cause);
  log::warning("{}", cause);
  if (std::exchange(receipted_, -1) < 0) return;
  const std::string_view request[] = {"REPLCONF", "STALLED"};
  resp::append_request(out_, request);
  (void)write_out();  // a broken link is noticed when it is read
}

// A promotion applies all that was received. With `appendfsync always` the writes must also outlast this process.
void PrimaryLink::send_receipt() {
  if (!thread_.node.view()->primary_keeps_roster() || follower_.stall_cause() != nullptr) return;
  int64_t received = applier_.read_offset();
  const auto config = thread_.node.config();
  const int64_t in_file = follower_.in_file();
  if (config->appendfsync == config::Fsync::kAlways && in_file >= 0) {
    // Earlier receipts may have told of writes that were only in memory.
    if (!file_complete_at_) file_complete_at_ = received;
    if (in_file >= *file_complete_at_) thread_.node.keep_boot(follower_.boot());
    received = std::min(received, in_file);
  } else {
    file_complete_at_.reset();
    if (!thread_.node.erase_kept_boot()) return;
  }
  if (std::exchange(receipted_, received) == received) return;
  const std::string offset = std::to_string(received);
  const std::string boot = std::to_string(follower_.boot());
  const std::string_view request[] = {"REPLCONF", "RECEIVED", offset, boot};
  resp::append_request(out_, request);
  flush();
}

}  // namespace guccho::replication
