// A transaction is: an inexact checkpoint, the writes, an exact checkpoint. The node stops it at the first error.
#include "operator/transfer/import/batch.h"

#include <fmt/format.h>

#include <algorithm>

#include "node/resp/reply_reader.h"

namespace guccho::transfer {
namespace {

constexpr size_t kLabelBytes = 64;

void append_label(std::string& labels, std::string_view command, std::string_view key) {
  const size_t end = labels.size() + kLabelBytes;
  labels.append(command).append(" ").append(key.substr(0, kLabelBytes)).resize(end, ' ');
}

void send_checkpoint(Feed& feed, const Shard& shard, Database db, SlotSet slots, std::string_view text) {
  slots &= shard.slots;
  if (slots.empty()) return;
  feed.add(slots.ranges().front().first, db,
           {"CLUSTER", "INTAKEMARK", shard.mark.str(), "CHECKPOINTS", commands::SlotNotes::format(slots, text)});
}

}  // namespace

CheckpointedBatch::CheckpointedBatch(Feed& feed, Copy& copy, const SlotSet& slots, const Checkpoint& at)
    : feed_(feed), copy_(copy), slots_(slots), at_(at) {
  for (const Shard& shard : copy.shards()) {
    if (shard.slots.empty() || !copy.stores_checkpoints()) continue;
    shard.slots.for_each([&](Slot slot) { part_of_[slot.value] = static_cast<uint16_t>(parts_.size()); });
    parts_.push_back({.shard = &shard, .slot = shard.slots.ranges().front().first});
  }
}

void CheckpointedBatch::add_checkpoint(Part& part, bool is_exact) {
  Checkpoint checkpoint = at_;
  checkpoint.is_exact &= is_exact;
  send_checkpoint(feed_, *part.shard, part.db, slots_, checkpoint.str());
}

void CheckpointedBatch::open(Part& part) {
  if (std::exchange(part.is_open, true)) return;
  feed_.add(part.slot, part.db, {"MULTI"});
  add_checkpoint(part, false);
  part.labels.clear();
  part.with_required_effect.clear();
  append_label(part.labels, "CLUSTER", "INTAKEMARK");
}

void CheckpointedBatch::add(Slot slot, Database db, Arguments command, Effect effect) {
  if (!is_direct_ && !parts_.empty()) {
    Part& part = parts_[part_of_[slot.value]];
    open(part);
    if (std::exchange(part.db, db) != db) append_label(part.labels, "SELECT", std::to_string(db.value));
    if (effect == Effect::kRequired) part.with_required_effect.push_back(part.labels.size() / kLabelBytes);
    append_label(part.labels, command[0], command[1]);
  }
  feed_.add(slot, db, command, effect);
}

void CheckpointedBatch::leave_transactions() {
  if (std::exchange(is_direct_, true)) return;
  for (Part& part : parts_) {
    if (!part.is_open) add_checkpoint(part, false);
  }
  execute();
}

Status CheckpointedBatch::commit(Shards shards) {
  const bool was_direct = std::exchange(is_direct_, false);
  if (was_direct && !feed_.settle()) return feed_.status();
  for (Part& part : parts_) {
    if (part.is_open || was_direct || shards == Shards::kAll) add_checkpoint(part, true);
  }
  execute();
  if (feed_.status()) copy_.note_checkpoint(slots_, at_.str());
  return feed_.status();
}

// No shard gets its EXEC before all shards have accepted their commands.
void CheckpointedBatch::execute() {
  if (!feed_.settle()) return;
  std::vector<std::pair<Part*, Connection*>> running;
  for (Part& part : parts_) {
    Connection* node = std::exchange(part.is_open, false) ? feed_.direct(part.slot, part.db) : nullptr;
    if (node != nullptr) running.emplace_back(&part, node);
  }
  if (!feed_.status()) return;
  for (const auto& [part, node] : running) feed_.fail_with(node->send({"EXEC"}));
  for (const auto& [part, node] : running) {
    const Result<std::string_view> replies = node->any_reply();
    replies ? check_replies(*part, *replies) : feed_.fail_with(error_of(replies));
  }
}

// The next run then copies these slots anew, and does not resume behind a write that is missing.
void CheckpointedBatch::withdraw_checkpoint(Part& part) {
  add_checkpoint(part, false);
  (void)feed_.call(part.slot, part.db, {"PING"});
}

void CheckpointedBatch::check_replies(Part& part, std::string_view replies) {
  const auto fail_for = [&](std::string_view error, std::string_view label) {
    feed_.fail_with(fail(fmt::format("{} answers: {}, to {}", part.shard->primary.address.str(), error,
                                     quoted_key(label.substr(0, label.find_last_not_of(' ') + 1)))));
  };
  if (replies.starts_with('-')) {
    // The cause tells the feed whether another attempt can help.
    constexpr std::string_view kAborted = "EXECABORT Transaction discarded because of: ";
    const std::string_view error = resp::text_of(replies);
    return fail_for(error.substr(error.starts_with(kAborted) ? kAborted.size() : 0), "EXEC");
  }
  const std::string_view labels = part.labels;
  size_t position = 0;
  for (resp::Elements each(replies); each.left() > 0; ++position) {
    const std::string_view reply = each.next();
    const std::string_view label = labels.substr(std::min(labels.size(), position * kLabelBytes), kLabelBytes);
    if (reply.starts_with('-')) fail_for(resp::text_of(reply), label);
    if (std::ranges::binary_search(part.with_required_effect, position) && shows_no_effect(reply)) {
      withdraw_checkpoint(part);  // it overwrites `replies`
      return fail_for(kNoEffect, label);
    }
  }
}

Status store_checkpoint(Feed& feed, Copy& copy, const SlotSet& slots, std::string_view text) {
  for (const Shard& shard : copy.shards()) {
    if (copy.stores_checkpoints()) send_checkpoint(feed, shard, Database(), slots, text);
  }
  if (feed.settle()) copy.note_checkpoint(slots, text);
  return feed.status();
}

}  // namespace guccho::transfer
