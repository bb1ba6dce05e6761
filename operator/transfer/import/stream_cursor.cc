// Keeps the checkpoint current, and decides where a batch ends.
#include "operator/transfer/import/stream_cursor.h"

#include <algorithm>

#include "node/base/clock.h"
#include "node/commands/dialects.h"
#include "node/commands/log_notes.h"
#include "node/commands/text.h"
#include "operator/transfer/import/foreign_indexes.h"

namespace guccho::transfer {
namespace {

// A shard's readers wait while it runs a batch.
constexpr int64_t kUsualBatch = int64_t{384} << 10;
constexpr size_t kUsualCommands = 2048;
// A node holds a copy of each queued command, so a longer one runs outside of a transaction.
constexpr int64_t kLongestBatch = int64_t{1} << 20;

// The others only frame the stream, or carry messages.
bool may_change_data(const commands::CommandSpec* spec) {
  if (spec == nullptr) return true;
  using enum commands::Role;
  return spec->role != kPing && spec->role != kReplconf && spec->role != kSelect && !spec->has(commands::kPubsub);
}

// Redis 8 deletes the keys of slots that have left it by TRIMSLOTS RANGES count first last...
bool trims_any_of(Arguments command, const SlotSet& slots) {
  if (!commands::equals_ignore_case("trimslots", command[0])) return false;
  SlotSet trimmed;
  for (size_t i = 3; i + 1 < command.size(); i += 2) {
    const Result<Slot> first = parse_slot(command[i]);
    const Result<Slot> last = parse_slot(command[i + 1]);
    if (first && last) trimmed.insert({*first, *last});
  }
  return trimmed.intersects(slots);
}

}  // namespace

StreamCursor::StreamCursor(Feed& feed, Copy& copy, const std::vector<SlotsAt>& start, Source source)
    : feed_(feed),
      copy_(copy),
      control_(source.control),
      origin_(source.state.origin),
      copy_indexes_(std::move(source.copy_indexes)),
      at_(start.front().checkpoint),
      ahead_(start.begin(), start.end()) {
  at_.position.history = source.state.position.history;
  at_.node = source.state.node;
  at_.process = source.state.process;
  replay_.select(at_.db);
  replay_.set_origin(origin_);
  include_reached_slots();
}

void StreamCursor::include_reached_slots() {
  for (; !ahead_.empty() && ahead_.front().checkpoint.position.offset <= offset() && (commit() || feed_.status());
       ahead_.pop_front())
    reached_ |= ahead_.front().slots;
}

Result<Replay::Outcome> StreamCursor::pass_module_command(Arguments command) {
  const IndexCommand kind = copy_indexes_ ? classify_index_command(command) : IndexCommand::kNone;
  if (kind == IndexCommand::kDeletesDocuments) return Replay::Outcome::kSpansFollowers;  // a new copy lacks them
  if (kind == IndexCommand::kChangesDefinition) {
    have_indexes_changed_ = true;
    return Replay::Outcome::kDone;
  }
  if (!copy_.order().skips_modules && kind != IndexCommand::kChangesAlias)
    return module_refusal("the source has run " + quoted_key(command[0]));
  const size_t name_end = kind == IndexCommand::kChangesAlias ? std::string_view::npos : command[0].find('.');
  copy_.note_skipped({.commands = 1, .names = {std::string(command[0].substr(0, name_end))}});
  return Replay::Outcome::kDone;
}

// A run that resumed at such a checkpoint would not know which keys are ahead.
void StreamCursor::set_exactness() {
  if (std::exchange(at_.is_exact, !fetched_.any()) != at_.is_exact) stored_everywhere_ = -1;
}

Result<Replay::Outcome> StreamCursor::replay(const commands::CommandSpec* spec, Arguments command, size_t bytes) {
  const bool skips_modules = copy_.order().skips_modules;
  if (writes_foreign_data(origin_, command)) return pass_module_command(command);
  fetched_.note_stream_at(offset());
  const bool is_fetched = spec != nullptr && fetched_.take(*spec, command, replay_.database(), reached_,
                                                           has_foreign_meaning(origin_, spec, command));
  set_exactness();
  if (is_fetched) return Replay::Outcome::kDone;
  // Redis drops its indexes with its keys.
  have_indexes_changed_ |= copy_indexes_ && spec != nullptr && spec->keys.empty() && spec->has(commands::kWrite);
  // These slots have left the primary and come back, so a new follower must copy them.
  if (trims_any_of(command, reached_)) return Replay::Outcome::kSpansFollowers;
  // The feed tolerates the RENAME of a key that was left out, but a transaction would stop there.
  if (std::cmp_greater(bytes, kLongestBatch) || (skips_modules && spec != nullptr && spec->renames()))
    batch_.leave_transactions();
  return replay_.apply(spec, command, reached_);
}

Result<Replay::Outcome> StreamCursor::apply(const commands::CommandSpec* spec, Arguments command, size_t bytes) {
  Result<Replay::Outcome> outcome = replay(spec, command, bytes);
  if (!outcome || *outcome != Replay::Outcome::kDone) return outcome;
  at_.position.offset += static_cast<int64_t>(bytes);
  at_.db = replay_.database();
  if (spec != nullptr && spec->is_about_transaction()) {
    in_source_transaction_ = spec->role == commands::Role::kMulti;
  } else if (may_change_data(spec) || commands::logged_catalog(command)) {
    at_.last_write = offset();
  }
  const int64_t queued = offset() - committed_;
  const bool is_full = ++commands_ >= kUsualCommands || queued >= kUsualBatch;
  // The feed keeps an error of these two steps.
  if (in_source_transaction_ ? queued >= kLongestBatch : is_full) (void)commit();
  include_reached_slots();
  return outcome;
}

// A refusal that would come again ends the import. After any other error the follower connects again.
Status StreamCursor::ask_source() {
  if (!source_status_ || (!fetched_.has_due() && !have_indexes_changed_)) return source_status_;
  batch_.leave_transactions();
  if (fetched_.has_due()) source_status_ = fetched_.fetch(control_, feed_, reached_);
  if (!source_status_ && is_reply(source_status_.error(), "") && !is_passing_refusal(source_status_.error())) {
    feed_.fail_with(fail(source_status_.error().text +
                         ". After a JSON write in Valkey, the import reads the key by DUMP, PTTL and PEXPIRETIME"));
  }
  if (source_status_ && std::exchange(have_indexes_changed_, false)) source_status_ = copy_indexes_();
  return source_status_;
}

Status StreamCursor::commit() {
  commands_ = 0;
  if (std::exchange(committed_, offset()) == offset()) return feed_.status() ? source_status_ : feed_.status();
  const Status asked = ask_source();
  const Status committed = batch_.commit(CheckpointedBatch::Shards::kWritten);
  return committed ? asked : committed;
}

Status StreamCursor::heartbeat(std::optional<Instant> as_of) {
  const Instant now = monotonic_now();
  at_.seen = wall_now();
  if (as_of) at_.as_of = at_.seen - std::chrono::ceil<Millis>(now - *as_of);
  recent_writes_.emplace_back(now, at_.last_write);
  for (; now - recent_writes_.front().first > kFailoverLoss; recent_writes_.pop_front())
    at_.settled_write = recent_writes_.front().second;
  fetched_.note_stream_at(offset());
  set_exactness();
  if (std::exchange(stored_everywhere_, offset()) == offset()) return feed_.settle();
  committed_ = offset();
  return batch_.commit(CheckpointedBatch::Shards::kAll);
}

Status StreamCursor::abandon(const SlotSet& slots) {
  Status status = batch_.commit(CheckpointedBatch::Shards::kWritten);
  reached_ -= slots;
  for (SlotsAt& each : ahead_) each.slots -= slots;
  for (SlotsAt& each : copy_.checkpoints(slots)) {
    each.checkpoint.is_exact = false;
    if (status) status = store_checkpoint(feed_, copy_, each.slots, each.checkpoint.str());
  }
  return status;
}

}  // namespace guccho::transfer
