// Small jobs that another thread does for a sleeping worker, since a wake-up would cost more than the job.
#include "node/base/clock.h"
#include "node/runtime/worker/worker.h"

namespace guccho::runtime {
namespace {

// A larger batch is worth a wake-up, since the next one is then read while the worker applies this one.
constexpr size_t kMostBorrowedCommands = 255;
constexpr size_t kMostBorrowedBytes = size_t{128} << 10;

}  // namespace

// The lock is empty unless the worker sleeps, and its own turn would have nothing to do before the job.
std::unique_lock<std::mutex> Worker::begin_borrowed_turn() {
  std::unique_lock borrowed = sleep_lock_.borrow();
  if (!borrowed || node_.exclusive.requested() || node_.shutdown.is_stopping() || mailbox_.has_input() ||
      routes_version_ != node_.routes.version() || memory_gate_.needs_turn() || output_.was_fenced()) {
    return {};
  }
  read_clocks();
  return borrowed;
}

// The worker is woken for the work that its timeout does not know of.
void Worker::end_borrowed_turn(uint64_t start) {
  mailbox_.flush();
  held_.rest();
  stats_.loop_busy_nanos.add(nanos_now() - start);
  if (partition_.needs_keeper.load() || !connections_.scheduled().empty() || !connections_.closed().empty() ||
      !tracking_.changed.empty() || mailbox_.has_input() || memory_gate_.needs_turn() ||
      partition_.databases.sum(&store::Keyspace::pending_frees) > 0) {
    wake();
  }
}

bool Worker::apply_in_borrowed_turn(dataset::Batch& batch) {
  if (!batch.has_only_short_commands() || batch.size() > kMostBorrowedCommands || batch.bytes() > kMostBorrowedBytes)
    return false;
  const std::unique_lock borrowed = begin_borrowed_turn();
  if (!borrowed || has_applies()) return false;
  const uint64_t start = clock_.command_start;
  if (!partitions_.take(needed_by(&batch), PartitionGate::Length::kUnknown)) {
    end_borrowed_turn(start);
    return false;
  }
  batch.apply(*this);
  applied_batches_.fetch_add(1, std::memory_order_release);
  unit_end_.finish();
  end_borrowed_turn(start);
  return true;
}

void Worker::take_client(std::function<void()> adopt) {
  const std::unique_lock borrowed = begin_borrowed_turn();
  if (!borrowed) return post(std::move(adopt), Mailbox::Order::kBesideScript);
  adopt();
  end_borrowed_turn(clock_.command_start);
}

void Worker::send_released_replies(size_t& connections_left) {
  if (!output_.take_released()) return;
  const std::unique_lock borrowed = begin_borrowed_turn();
  if (!borrowed || !connections_.scheduled().empty() || output_.has_awaited_writes() ||
      output_.waiting_connections() > connections_left) {
    return wake();
  }
  connections_left -= output_.waiting_connections();
  output_.flush();
  end_borrowed_turn(clock_.command_start);
}

}  // namespace guccho::runtime
