// The queue of orders, and the rules of when one may begin.
#include "node/migration/slot_moves.h"

#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "node/base/log.h"
#include "node/base/random.h"
#include "node/migration/host.h"
#include "node/migration/move_record.h"

namespace guccho::migration {

void SlotMoves::start() {
  read_record();
  thread_ = std::thread([this] { run(); });
}

void SlotMoves::stop() {
  if (!thread_.joinable()) return;
  {
    const std::lock_guard lock(mutex_);
    stopping_ = true;
    for (const auto& job : jobs_) job->cancelled.store(true);
  }
  stop_.notify();
  news_.notify_one();
  thread_.join();
}

void SlotMoves::run() {
  for (;;) {
    std::function<void()> task;
    {
      std::unique_lock lock(mutex_);
      news_.wait(lock, [this] { return stopping_ || !tasks_.empty(); });
      if (stopping_) return;
      task = std::move(tasks_.front());
      tasks_.pop_front();
    }
    task();
  }
}

void SlotMoves::post(std::function<void()> task) {
  tasks_.push_back(std::move(task));
  news_.notify_one();
}

// ---- from here ----

void SlotMoves::add_job(SlotOrder order, Done done) {
  const auto job = jobs_.emplace_back(std::make_shared<Job>());
  job->entry = log_.add(order.id, order.slots, node_.my_id(), order.target, false);
  job->order = std::move(order);
  job->done = std::move(done);
  post([this, job] { perform(*job); });
}

void SlotMoves::begin(SlotOrder order, Done done) {
  std::unique_lock lock(mutex_);
  if (!stopping_ && jobs_.empty()) return add_job(std::move(order), std::move(done));
  Result<std::string> answer = fail("ERR the node stops");
  if (!stopping_) {
    const Job& running = *jobs_.front();
    const bool again = running.order.id == order.id && running.order.target == order.target && running.begun.load();
    answer = again ? Result<std::string>("OK") : fail(fmt::format("ERR migration {} runs already", running.order.id));
  }
  lock.unlock();
  done(std::move(answer));
}

Status SlotMoves::enqueue(const std::vector<commands::SlotExport>& moves) {
  // Its user is not there to ask again.
  constexpr Millis kPatience{60'000};
  const std::lock_guard lock(mutex_);
  if (stopping_) return fail("ERR the node stops");
  if (importer_.client() != 0) return fail("ERR Slots are arriving at this node: one migration at a time");
  for (const commands::SlotExport& move : moves) {
    for (const auto& job : jobs_) {
      SlotSet both = job->order.slots;
      both &= move.slots;
      if (both.empty() || job->cancelled.load()) continue;
      return fail(fmt::format("ERR I am already migrating slot {}.", both.ranges().front().first.value));
    }
  }
  for (const commands::SlotExport& move : moves) {
    add_job({.id = random_node_id().str(), .slots = move.slots, .target = move.target, .patience = kPatience}, nullptr);
  }
  return {};
}

bool SlotMoves::cancel(const std::string& id) {
  const std::lock_guard lock(mutex_);
  bool any = false;
  for (const auto& job : jobs_) {
    if (!id.empty() && job->order.id != id) continue;
    job->cancelled.store(true);
    any = true;
  }
  return any;
}

Status SlotMoves::move(Job& job) {
  if (job.cancelled.load()) return fail("it was cancelled");
  if (!importer_.end_if_orphaned()) return fail("slots are arriving at this node: one migration at a time");
  const auto on_begin = [this, &job]() -> Status {
    if (Status s = record(log_.get(job.entry)); !s) return s;
    log::notice("Migration {}: slots {} move to {}", job.order.id, job.order.slots.str(), job.order.target.view());
    job.begun.store(true);
    if (job.done) job.done(std::string("OK"));
    return {};
  };
  return SlotMove(node_, migrations_, job.order, {stop_, job.cancelled, log_, job.entry, on_begin}).run();
}

void SlotMoves::perform(Job& job) {
  const Status outcome = move(job);
  const bool refused = job.done && !job.begun.load();
  SlotProgress ended = log_.get(job.entry);
  ended.state = outcome ? SlotProgress::State::kDone : SlotProgress::State::kEnded;
  if (outcome) {
    log::notice("Migration {} is complete: {} keys", ended.id, ended.keys_moved);
  } else if (!refused) {
    ended.reason = outcome.error().text;
    log::warning("Migration {} ended after {} of {} slots: {}", ended.id, ended.slots_moved, ended.slots_total,
                 ended.reason);
  }
  if (const Status s = job.begun.load() ? record(ended) : Status(); !s)
    log::warning("Migration {}: {}", ended.id, s.error().text);
  {
    // A caller that sees the end may order the next move at once.
    const std::lock_guard lock(mutex_);
    jobs_.pop_front();
    refused ? log_.remove(job.entry) : log_.finish(job.entry, outcome, !outcome && job.cancelled.load());
  }
  if (refused) job.done(fail("ERR " + outcome.error().text));
}

std::string SlotMoves::record_file() const {
  return node_.config()->cluster_config_file + ".migration";
}

Status SlotMoves::record(const SlotProgress& progress) const {
  return node_.data_dir().replace(record_file(), print_move_record(progress));
}

void SlotMoves::read_record() {
  const std::string name = record_file();
  if (!node_.data_dir().exists(name)) return;
  const Result<std::string> text = node_.data_dir().read(name);
  const Result<SlotProgress> read = text ? parse_move_record(*text) : Result<SlotProgress>(fail(text.error().text));
  // It only answers questions about the past: nothing depends on it.
  if (!read) return log::warning("{}: {}: the last migration is not known", name, read.error().text);
  log_.set_recorded(*read);
}

// ---- to here ----

void SlotMoves::import(commands::SlotImport import, commands::Deferred reply_to) {
  const bool may_wait = import.step < commands::SlotImport::Step::kBegin;
  {
    const std::lock_guard lock(mutex_);
    // The thread would have time for it only when those have ended.
    if (jobs_.empty() || importer_.client() == reply_to.client_id) {
      return post([this, import = std::move(import), reply_to] {
        node_.answer_source(reply_to, importer_.answer(import, reply_to));
      });
    }
  }
  node_.answer_source(reply_to, error_reply(fmt::format("{} This node moves slots itself: one migration at a time",
                                                        may_wait ? "TRYAGAIN" : "ERR")));
}

void SlotMoves::connection_closed(uint64_t client) {
  if (importer_.client() != client) return;
  const std::lock_guard lock(mutex_);
  post([this, client] { importer_.connection_closed(client); });
}

}  // namespace guccho::migration
