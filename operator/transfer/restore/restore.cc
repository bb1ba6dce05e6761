// The steps of one attempt, in their order.
#include "operator/transfer/restore/restore.h"

#include <fmt/format.h>

#include <algorithm>
#include <thread>

#include "node/base/clock.h"
#include "operator/transfer/restore/decisions.h"
#include "operator/transfer/restore/expiries.h"
#include "operator/transfer/restore/held_store.h"
#include "operator/transfer/restore/source.h"
#include "operator/transfer/restore/state_choice.h"
#include "operator/transfer/target/rights.h"
#include "operator/transfer/target/target.h"

namespace guccho::transfer {
namespace {

using MarkState = IntakeMark::State;

class Restorer {
 public:
  Restorer(Cluster& cluster, const RestoreOrder& order, const RestoreSource& source)
      : cluster_(cluster),
        order_(order),
        source_(source),
        data_(*source.data),
        claim_(data_.name() + (order.shifts_ttl ? " shifted" : ""), MarkState::kRestoring, order.replaces) {}

  Status try_once(Attempt& attempt) {
    Result<Target> target = Target::open(cluster_, attempt);
    if (!target) return error_of(target);
    if (!is_written_) {
      result_ = {.outcome = order_.is_dry_run ? Restored::Outcome::kWouldRestore : Restored::Outcome::kRestored,
                 .cluster = source_.cluster,
                 .time = source_.time};
      data_.describe(result_);
      result_.keys = target->keys();
    }
    switch (next_restore_step(order_, facts_of(*target))) {
      case RestoreStep::kOpen:
        return release(*target, attempt);
      case RestoreStep::kLeave:
        result_.outcome = Restored::Outcome::kHadKeys;
        return target->has(MarkState::kComplete) ? release(*target, attempt) : Status();
      case RestoreStep::kFill:
        break;
    }
    is_written_ = false;
    return fill(*target, attempt);
  }

  const Restored& result() const { return result_; }
  bool has_closed_cluster() const { return has_closed_cluster_; }

 private:
  TargetFacts facts_of(const Target& target) const {
    const auto is_complete = [&](const Shard& shard) {
      return shard.mark.state == MarkState::kComplete && claim_.is_ours(shard.mark);
    };
    return {.keys = target.keys(),
            .is_partly_restored = target.has(MarkState::kRestoring),
            .has_all_of_origin = is_written_ || std::ranges::any_of(target.shards(), is_complete)};
  }

  Status fill(Target& target, Attempt& attempt) {
    Status status = attempt.give_up_unless(claim_.check(target));
    if (status) status = while_watching(target, [&](const auto& shards) { return check(shards, attempt); });
    if (!status || order_.is_dry_run) return status;
    status = claim_.renew(target, attempt);
    has_closed_cluster_ |= target.has(MarkState::kRestoring);
    if (status) status = while_watching(target, [&](const auto& shards) { return write(shards, attempt); });
    return status ? finish(target, attempt) : status;
  }

  // Asks the primaries again and again during the work, so their `timeout` closes no connection. Fails if a shard has
  // changed its slots or its mark meanwhile.
  static Status while_watching(Target& target, const std::function<Status(const std::vector<Shard>&)>& work) {
    const std::vector<Shard> before = target.shards();
    const auto ask = [&] { return target.ask_all({"CLUSTER", "INTAKE", "GET"}); };
    Status watched;
    std::jthread watcher([&](const std::stop_token& done) {
      while (watched && pause_for(done, Millis(250))) watched = ask();
    });
    if (Status worked = work(before); !worked) return worked;
    watcher = {};
    if (watched) watched = ask();
    if (!watched || std::ranges::equal(before, target.shards(), {}, &Shard::mark, &Shard::mark)) return watched;
    return fail("another program has marked the cluster");
  }

  // Changes nothing.
  Status check(const std::vector<Shard>& shards, Attempt& attempt) {
    Result<std::vector<Room>> rooms = ask_rooms(cluster_, shards, attempt.stop());
    if (!rooms) return error_of(rooms);
    rooms_ = std::move(*rooms);
    if (!std::exchange(are_files_checked_, true)) {
      const auto packing = order_.is_dry_run ? packing_of(rooms_).value_or(rooms_[0].packing) : packing_of(rooms_);
      if (Status checked = data_.check(packing, attempt); !checked) return checked;
      const std::optional<IndexPlan> plan = plan_indexes(rooms_, *data_.need_in(rooms_[0]).catalog, !order_.replaces);
      if (Status counted = plan && packing ? data_.count_indexes(*plan, attempt) : Status(); !counted) return counted;
    }
    data_.describe(result_);
    if (order_.shifts_ttl) result_.keys += std::exchange(result_.expired, 0);
    result_.keys_to_delete = 0;
    for (const Shard& shard : shards) result_.keys_to_delete += shard.keys;
    Status status = attempt.give_up_unless(check_rooms(attempt.progress()));
    if (status) status = check_writes(shards, attempt);
    if (!status || std::exchange(are_logs_tried_, true)) return status;
    status = try_logs(attempt);
    return attempt.give_up_unless(status && tried_keys_ ? check_rooms(attempt.progress()) : status);
  }

  // Without --replace, the keys are those of an interrupted transfer.
  uint64_t keys_at_stake() const { return order_.replaces && !has_closed_cluster_ ? result_.keys_to_delete : 0; }

  Status try_logs(Attempt& attempt) {
    const std::vector<ReplayedLog> logs = data_.logs();
    if (logs.empty()) return {};
    attempt.progress().begin("trying the commands", Progress::Unit::kBytes, 0);
    // The checkpoints of an archive have measured its memory already.
    if (const auto packing = packing_of(rooms_); packing && !order_.time)
      tried_keys_.emplace(Census(all_slots(), packing), Census(all_slots(), packing));
    const ScratchOptions options{.memory_limit = order_.replay_memory};
    for (const ReplayedLog& log : logs) {
      Status tried = try_log(log, options, tried_keys_ ? &*tried_keys_ : nullptr, attempt);
      if (tried) continue;
      if (!lacks_memory(tried.error())) return tried;
      if (keys_at_stake() != 0) return fail(tried.error().text + ". Give it more, or restore into an empty cluster");
      attempt.progress().say(tried.error().text + ". The cluster has no key to lose, so a restore tries");
      tried_keys_.reset();
    }
    return {};
  }

  // A short command can make a large value, which the estimate does not see.
  uint64_t growth_in(const Room& room) const {
    if (!tried_keys_) return data_.growth_in(room);
    const uint64_t after = need_of(room, {&tried_keys_->after}).bytes;
    return std::max(data_.growth_in(room), after - std::min(after, need_of(room, {&tried_keys_->before}).bytes));
  }

  Status check_rooms(Progress& progress) {
    result_.shares.clear();
    for (const Room& room : rooms_) {
      const Need need = data_.need_in(room);
      const uint64_t growth = growth_in(room);
      const uint64_t at_stake = keys_at_stake();
      const Result<bool> is_sure = order_.time ? check_room_to_replay(room, need, growth, at_stake)
                                               : check_room_to_replace(room, need, growth, at_stake);
      if (!is_sure) return error_of(is_sure);
      if (!*is_sure) progress.say(room.name + " may be too small. It has no key to lose, so a restore tries");
      const auto [low, high] = std::minmax(room.maxmemory, room.within_memory_limit);
      result_.shares.push_back({room.name, need.keys, need.bytes + growth, low != 0 ? low : high});
    }
    return {};
  }

  Status check_writes(const std::vector<Shard>& shards, Attempt& attempt) {
    Status allowed = check_rights(cluster_, shards, attempt, [&](Feed& feed) {
      attempt.progress().expect_more(data_.bytes());
      Status status = erase(feed);
      for (size_t i = 0; i < data_.readers() && status; ++i) status = data_.write(i, feed, attempt);
      return status;
    });
    if (allowed && order_.shifts_ttl) allowed = rehearse(cluster_, shards, attempt, try_expiry_commands);
    if (!allowed || result_.commands == 0) return allowed;
    return rehearse(cluster_, shards, attempt, [&](Feed& feed) { return data_.try_commands(feed, attempt); });
  }

  Status erase(Feed& feed) const {
    feed.clear(all_slots());
    if (order_.replaces) feed.add_to_all(Words{"FUNCTION", "FLUSH"});
    if (order_.replaces) feed.add_indexes("");
    return feed.settle();
  }

  Status write(const std::vector<Shard>& shards, Attempt& attempt) {
    Feed eraser(cluster_, shards, attempt);
    if (Status erased = erase(eraser); !erased) return erased;
    attempt.progress().begin("writing", Progress::Unit::kBytes, data_.bytes());
    const Status written = attempt.run_at_once(data_.readers(), [&](size_t reader) {
      Feed feed(cluster_, shards, attempt);
      return data_.write(reader, feed, attempt);
    });
    return written ? settle_expiries(shards, attempt) : written;
  }

  Status settle_expiries(const std::vector<Shard>& shards, Attempt& attempt) {
    if (order_.shifts_ttl) {
      const Result<uint64_t> expired = shift_expiries(cluster_, shards, *source_.time, attempt);
      result_.expired = expired.value_or(0);
      return status_of(expired);
    }
    // The check of a snapshot has counted them, but commands change the times.
    if (!result_.checkpoint && result_.commands == 0) return {};
    const Run run{attempt.stop(), attempt.progress()};
    Attempt own(run);
    const Result<uint64_t> expired = count_expired(cluster_, shards, own);
    if (!expired) attempt.progress().say("the expired keys were not counted: " + expired.error().text);
    result_.expired = expired.value_or(0);
    return {};
  }

  Status finish(Target& target, Attempt& attempt) {
    constexpr Millis kForReplicas{20'000};
    if (const uint64_t expected = data_.expected_keys().value_or(target.keys()); expected != target.keys())
      return attempt.give_up(fmt::format("the files have {} keys, and the cluster has {}", expected, target.keys()));
    result_.keys = target.keys() - std::min(result_.expired, target.keys());
    attempt.progress().begin("replicating", Progress::Unit::kKeys, 0);
    Status status = target.set_states([](const Shard&) { return MarkState::kComplete; });
    if (status) status = status_of(target.wait_for_replicas(kForReplicas));
    is_written_ = status.has_value();
    return status ? release(target, attempt) : status;
  }

  Status release(Target& target, Attempt& attempt) {
    if (order_.is_dry_run) return {};
    // A cache may have evicted some of its old keys since the check.
    const std::vector<Room> before = ask_rooms(cluster_, target.shards(), attempt.stop()).value_or(rooms_);
    if (Status released = target.release(); !released) return released;
    result_.evicted = count_evictions(cluster_, target.shards(), before, attempt);
    return {};
  }

  Cluster& cluster_;
  const RestoreOrder& order_;
  const RestoreSource& source_;
  RestoreData& data_;
  Claim claim_;
  std::vector<Room> rooms_;
  bool are_files_checked_ = false;  // a failure of that check ends the restore
  bool are_logs_tried_ = false;     // likewise
  std::optional<TriedKeys> tried_keys_;
  bool has_closed_cluster_ = false;
  bool is_written_ = false;
  Restored result_;
};

}  // namespace

Result<Restored> restore(Store& store, Cluster& cluster, const RestoreOrder& order, const Run& run) {
  const Result<std::unique_ptr<Store>> held = hold_files_of(store, run.stop);
  const Result<RestoreSource> source = held ? find_source(**held, cluster, order, run) : error_of(held);
  if (!source) return error_of(source);
  if (source->data == nullptr) return Restored{Restored::Outcome::kNoBackup};
  Restorer restorer(cluster, order, *source);
  const Status done = repeat(run, std::bind_front(&Restorer::try_once, &restorer));
  const bool is_deliberate = !order.id.empty() || order.time.value_or(kLatestState) != kLatestState;
  if (done && is_deliberate && restorer.result().outcome == Restored::Outcome::kRestored) {
    if (const Status noted = note_rollback(store, *source, restorer.result().keys); !noted)
      run.progress.say("a later restore of the newest state may take this rollback for a loss: " + noted.error().text);
  }
  if (done) return restorer.result();
  if (!restorer.has_closed_cluster()) return fail(done.error().text + ". No key was changed");
  return fail(done.error().text +
              ". The restore had closed the cluster: run the same command again, or open it as it is with "
              "`guccho takeover --accept-partial`");
}

Result<RestoredSelection> restore_selected(Store& store, Cluster& cluster, const RestoreOrder& order,
                                           const MergeOrder& merge, const Run& run) {
  const Result<std::unique_ptr<Store>> held = hold_files_of(store, run.stop);
  const Result<RestoreSource> source = held ? find_source(**held, cluster, order, run) : error_of(held);
  if (!source) return error_of(source);
  Attempt attempt(run);
  Payloads payloads(merge.selection, merge.skips_modules);
  if (order.shifts_ttl) payloads.shift_expiries(wall_now() - *source->time);
  Status read = source->data->select(payloads, attempt);
  Restored origin{.cluster = source->cluster, .time = source->time};
  source->data->describe(origin);
  if (read) read = payloads.finish(source_text(origin, (*held)->path_of("")));
  const Result<Merged> merged =
      read ? merge_keys(payloads, cluster, merge, run) : fail(read.error().text + ". No key was changed");
  if (!merged) return error_of(merged);
  return RestoredSelection{origin, *merged};
}

std::string source_text(const Restored& restored, const std::string& place) {
  if (restored.checkpoint) return "the checkpoint " + time_text(*restored.checkpoint);
  return !restored.id.empty() ? "the backup " + restored.id : place == "-" ? "standard input" : place;
}

}  // namespace guccho::transfer
