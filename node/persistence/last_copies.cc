// A diverged copy leaves the keys of its tail, if the log or the AOF names them. Any other copy is written whole.
#include "node/persistence/last_copies.h"

#include <fmt/format.h>

#include <algorithm>
#include <utility>

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/dataset/save_at_once.h"
#include "node/persistence/rdb_file.h"
#include "node/persistence/tail_record.h"

namespace guccho::persistence {

dataset::Summary LastCopies::summary_of_some_keys() const {
  dataset::Summary summary;
  for (const store::Keyspace* keyspace : node_.keyspaces()) summary.note_features(*keyspace);
  return summary;
}

Result<bool> LastCopies::write_tail(const TailReader& tail, const TailSurvey& survey, const Order& order,
                                    const std::function<void()>& between) {
  bool lacks_memory = false;
  const Status written = folder_.add(order.name, [&] {
    RdbFile file(disk_, folder_.path(), "temp-tail", true);
    folder_.limit(file);
    rdb::StreamWriter& writer = file.begin(summary_of_some_keys(), aof_.mark(), order.fields());
    TailKeys keys(node_, survey, file, writer, {node_.config()->rdbcompression}, between);
    Status read = tail.read(keys);
    lacks_memory = keys.lacks_memory();
    if (!read) return read;
    writer.finish();
    return file.commit(order.name);
  });
  if (!written && !lacks_memory) return std::unexpected(written.error());
  return written.has_value();
}

// The keys are safe without the record.
void LastCopies::write_record(const TailReader& tail, const Order& order, const std::function<void()>& between) {
  const std::string name = SetAsideFolder::name_of_record(order.name);
  const Status written = folder_.add(name, [&] {
    files::NewFile file(disk_, folder_.path(), "temp-record");
    folder_.limit(file);
    TailRecord record(file, between);
    const Status read = tail.read(record);
    return read ? file.commit(name) : read;
  });
  if (!written) log::notice("The commands of the tail are not kept: {}", written.error().text);
}

Result<bool> LastCopies::keep_tail(ReplOffset fork, const std::function<void()>& between) {
  std::optional<TailReader> tail = TailReader::of_log(node_.replication_log(), fork.value);
  if (!tail && aof_.synced() >= 0 && aof_.wait_until_synced())
    tail = TailReader::of_aof(AofNames(*node_.config()), fork.value, between);
  TailSurvey survey(between);
  if (!tail || !tail->read(survey) || survey.has_swap) return false;
  if (survey.commands == 0) return true;
  const Order order{SetAsideFolder::name_of_tail(node_.timeline_history(), fork),
                    fmt::format("the shard went on without the last {} commands of this node{}", survey.commands,
                                survey.has_flush ? ", among them a flush" : "")};
  if (folder_.has(order.name)) return true;
  Result<bool> is_written = write_tail(*tail, survey, order, between);
  if (is_written != true) return is_written;
  write_record(*tail, order, between);
  folder_.report(order);
  return true;
}

Result<bool> LastCopies::keep_whole_copy(Order order) {
  if (const Status last = folder_.take_failure(); !last) return fail(last.error().text);
  // The node tries to sync only once a second. A file that a person has discarded meanwhile must not come back.
  const bool has_file = folder_.has(order.name);
  if (folder_.take_discard(order.name) || has_file) return true;
  folder_.order_copy(std::move(order));
  saver_.wake();
  return false;
}

// A copy that only may have a tail gets the name of a tail, which raises no alarm.
Result<bool> LastCopies::keep_remainder(const timelines::Remainder& remainder, const std::function<void()>& between) {
  using enum timelines::Remainder::Kind;
  const timelines::TimelineHistory history = node_.timeline_history();
  if (remainder.kind == kPossibleTail) {
    return keep_whole_copy(
        {SetAsideFolder::name_of_tail(history, ReplOffset()),
         "no history tells whether the primary has this node's last writes, so this is its whole copy"});
  }
  const std::string name = SetAsideFolder::name_of_copy(history);
  if (remainder.kind == kWholeCopy)
    return keep_whole_copy({name, "the primary's data does not continue this node's copy"});
  if (Result<bool> kept = keep_tail(remainder.fork, between); kept != false) return kept;
  return keep_whole_copy({name, "the shard went on without the last writes of this node, and this is its whole copy"});
}

LastCopies::Outcome LastCopies::prepare_full_sync(const timelines::Remainder& remainder,
                                                  const std::function<void()>& between) {
  discard::Request request = discard::Request::of_full_sync(remainder);
  request.has_keys = node_.key_count() != 0;
  request.may_set_aside = node_.config()->set_aside_copies != 0;
  Result<bool> kept = true;
  Outcome outcome = discard::pass(request, [&] { return kept = keep_remainder(remainder, between); });
  if (kept) return outcome;
  if (outcome) {
    log::warning("TailNotSetAside: {}. The full sync discards the writes that the primary lacks.", kept.error().text);
    return outcome;
  }
  return fail(
      "CopyNotSetAside: " + kept.error().text +
      ". This node keeps its data, which the primary lacks. Make room, or set set-aside-copies 0 to discard it");
}

Result<bool> LastCopies::keep_slots(const SlotSet& slots) {
  UnixMillis now = wall_now();
  while (folder_.has(SetAsideFolder::name_of_slots(now))) now += Millis(1);
  const Order order{SetAsideFolder::name_of_slots(now),
                    fmt::format("another node has taken {} slots without their keys", slots.size())};
  const Status written = folder_.add(order.name, [&] {
    RdbFile file(disk_, folder_.path(), "temp-slots", true);
    folder_.limit(file);
    rdb::StreamWriter& writer = file.begin(summary_of_some_keys(), aof_.mark(), order.fields());
    dataset::write_slots_at_once(node_, slots, writer, {node_.config()->rdbcompression});
    return file.commit(order.name);
  });
  if (!written) return std::unexpected(written.error());
  folder_.report(order);
  return true;
}

LastCopies::Outcome LastCopies::prepare_drop(const SlotSet& slots, discard::Proof proof) {
  const discard::Request request{
      .proof = proof, .has_keys = !slots.empty(), .may_set_aside = node_.config()->set_aside_copies != 0};
  return discard::pass(request, [&] { return keep_slots(slots); });
}

}  // namespace guccho::persistence
