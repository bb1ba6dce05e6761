// Most commands go to their slot as they are. The rest of this file is for keys of several shards.
#include "operator/transfer/import/replay.h"

#include <fmt/format.h>

#include <algorithm>

#include "node/commands/dialects.h"
#include "node/commands/element_move.h"
#include "node/commands/log_notes.h"
#include "node/commands/text.h"
#include "node/resp/reply_reader.h"
#include "operator/transfer/import/batch.h"
#include "operator/transfer/keys/dump.h"
#include "operator/transfer/target/key_writer.h"

namespace guccho::transfer {
namespace {

using commands::Role;
using commands::ShardEffect;

// Such a command changes no key that the source owns.
bool is_skipped(const commands::CommandSpec* spec, Arguments command) {
  if (commands::is_about_slots(command)) return spec == nullptr || spec->effect == ShardEffect::kNone;
  if (spec == nullptr) return commands::is_about_producers(command);
  return spec->role == Role::kMulti || spec->role == Role::kExec || spec->role == Role::kReplconf ||
         spec->has(commands::kPubsub);
}

}  // namespace

Effect Replay::effect_of(const commands::CommandSpec& spec) const {
  return must_have_effect(origin_, spec) ? Effect::kRequired : Effect::kOptional;
}

void Replay::write(Slot slot, Arguments command, Effect effect) {
  batch_ != nullptr ? batch_->add(slot, db_, command, effect) : feed_.add(slot, db_, command, effect);
}

Feed& Replay::direct_feed() {
  if (batch_ != nullptr) batch_->leave_transactions();
  return feed_;
}

bool Replay::may_be_for_a_move(const commands::CommandSpec* spec, Arguments command) {
  return commands::is_about_slots(command) ||
         (spec != nullptr && (spec->deletes_keys() || spec->effect == ShardEffect::kClearsAll));
}

Result<Replay::Outcome> Replay::apply(const commands::CommandSpec* spec, Arguments command, const SlotSet& slots) {
  if (is_skipped(spec, command)) return Outcome::kDone;
  if (spec == nullptr) return fail(fmt::format("the source has run {}, which Guccho lacks", quoted_key(command[0])));
  if (!commands::arity_fits(*spec, command.size())) {
    return fail(fmt::format("the source has run {} with {} arguments that end in {}, and Guccho lacks that form",
                            quoted_key(command[0]), command.size() - 1, quoted_key(command.back())));
  }
  if (spec->keys.empty() || !commands::find_keys(*spec, command, keys_) || keys_.empty()) {
    return apply_without_keys(*spec, command, slots);
  }
  const Slot first = key_slot(command[keys_[0].index]);
  size_t ours = 0;
  bool is_one_shard = true;
  for (const commands::KeyPosition& key : keys_) {
    const Slot slot = key.index == keys_[0].index ? first : key_slot(command[key.index]);
    ours += slots.contains(slot) && passes(command[key.index]) ? 1 : 0;
    is_one_shard &= feed_.is_one_shard(first, slot);
  }
  if (ours == 0) return Outcome::kDone;
  if (!feed_.has_one_shard() && commands::has_patterns_beyond_slot(*spec, command)) {
    return fail(fmt::format("the source has run SORT of {} with BY or GET, which needs a target of one primary",
                            quoted_key(command[1])));
  }
  if (const auto translated = translate(origin_, *spec, command); !translated.empty()) {
    for (const std::vector<std::string_view>& each : translated) write(first, each);
  } else if (ours == keys_.size() && is_one_shard) {
    const std::vector<std::string_view> shorter = commands::without_producer(command);
    write(first, shorter.empty() ? command : shorter, effect_of(*spec));
  } else if (!spec->for_one_key.empty()) {
    write_key_by_key(*spec, command, slots);
  } else if (ours != keys_.size()) {
    return Outcome::kSpansFollowers;
  } else {
    apply_over_shards(*spec, command);
  }
  return Outcome::kDone;
}

// MSETNX is replicated only when it has set its keys.
void Replay::write_key_by_key(const commands::CommandSpec& spec, Arguments command, const SlotSet& slots) {
  std::vector<std::string_view> words;
  for (const commands::KeyPosition& key : keys_) {
    const Slot slot = key_slot(command[key.index]);
    if (!slots.contains(slot) || !passes(command[key.index])) continue;
    const Arguments share = command.subspan(key.index, std::min<size_t>(spec.key_step, command.size() - key.index));
    words.assign({spec.for_one_key});
    words.insert(words.end(), share.begin(), share.end());
    write(slot, words, effect_of(spec));
  }
}

Result<Replay::Outcome> Replay::apply_without_keys(const commands::CommandSpec& spec, Arguments command,
                                                   const SlotSet& slots) {
  if (spec.role == Role::kSelect) {
    db_ = Database(static_cast<uint16_t>(number_in(command[1])));
  } else if (const std::optional<std::string_view> catalog = commands::logged_catalog(command)) {
    direct_feed().add_indexes(*catalog);
  } else if (spec.role == Role::kPing) {
    const bool is_mark = command.size() == 2 && command[1].starts_with(kIntakePing);
    if (is_mark && IntakeMark::read(command[1].substr(kIntakePing.size())).is_partial())
      return Outcome::kSourceIsPartial;
  } else if (spec.effect == ShardEffect::kClearsAll || spec.effect == ShardEffect::kClearsDatabase) {
    direct_feed().clear(slots, spec.effect == ShardEffect::kClearsDatabase ? std::optional(db_) : std::nullopt);
  } else if (spec.effect == ShardEffect::kClearsSlot) {
    const Result<Slot> gone = parse_slot(command[2]);
    if (gone && slots.contains(*gone)) direct_feed().clear(SlotSet::where([&](Slot slot) { return *gone == slot; }));
  } else if (spec.effect == ShardEffect::kSwapsDatabases) {
    if (slots.size() != kSlotCount) return Outcome::kSpansFollowers;
    direct_feed().add_to_all(command);
  } else if (spec.effect == ShardEffect::kLoadsLibrary) {
    // Each shard of a source sends the same library.
    direct_feed().add_to_all(Words{"FUNCTION", "LOAD", "REPLACE", command.back()}, kFunctionExists);
  } else if (spec.effect == ShardEffect::kRestoresLibraries) {
    const bool flushes = commands::equals_ignore_case("flush", command.back());
    direct_feed().add_to_all(Words{"FUNCTION", "RESTORE", command[2], flushes ? "FLUSH" : "REPLACE"}, kFunctionExists);
  } else if (spec.parent != nullptr && (spec.categories & commands::kCatScripting) != 0) {
    direct_feed().add_to_all(command, "ERR Library not found");
  } else {
    return fail(
        fmt::format("the source has replicated {} without a key, so its shard is not known", quoted_key(command[0])));
  }
  return Outcome::kDone;
}

void Replay::apply_over_shards(const commands::CommandSpec& spec, Arguments command) {
  if (batch_ != nullptr) batch_->leave_transactions();
  if (spec.spanning == commands::Spanning::kElements) {
    const commands::ElementsMove move(command);
    const std::string reply = feed_.call(key_slot(command[1]), db_, move.take());
    std::vector<std::string_view> taken;
    for (resp::Elements elements(reply); elements.left() != 0;) taken.push_back(resp::text_of(elements.next()));
    if (!taken.empty()) feed_.add(key_slot(command[2]), db_, move.put(taken));
    return;
  }
  if (spec.split_move == nullptr) return run_beside_copies(command, effect_of(spec));
  const commands::ElementMove move = spec.split_move(command);
  const Slot source = key_slot(command[1]);
  const Slot destination = key_slot(move.destination);
  if (move.named) {
    feed_.add(source, db_, move.take);
    feed_.add(destination, db_, move.put(*move.named));
  } else if (const std::string taken = feed_.call(source, db_, move.take); !taken.starts_with("$-")) {
    feed_.add(destination, db_, move.put(resp::text_of(taken)));
  }
}

// The command runs at the shard of its destination, on copies of the keys of other shards.
void Replay::run_beside_copies(Arguments command, Effect effect) {
  const auto is_written = [](const commands::KeyPosition& key) { return (key.flags & commands::kKeyRO) == 0; };
  const auto destination = std::find_if(keys_.rbegin(), keys_.rend(), is_written);
  if (destination == keys_.rend()) return;
  const Slot home = key_slot(command[destination->index]);
  std::vector<std::string> words(command.begin(), command.end());
  std::erase_if(
      keys_, [&](const commands::KeyPosition& key) { return feed_.is_one_shard(home, key_slot(command[key.index])); });
  for (const commands::KeyPosition& key : keys_) {
    words[key.index] = fmt::format("{{{}}}guccho-import:{}", name_in_slot(home), command[key.index]);
    copy_key(command[key.index], words[key.index]);
  }
  feed_.add(home, db_, std::vector<std::string_view>(words.begin(), words.end()), effect);
  for (const commands::KeyPosition& key : keys_) {
    if (is_written(key)) copy_key(words[key.index], command[key.index]);
  }
  for (const commands::KeyPosition& key : keys_) feed_.add(home, db_, {"UNLINK", words[key.index]});
}

// The two lie in different shards. `to` is absent afterwards if `from` is.
void Replay::copy_key(std::string_view from, std::string_view to) {
  feed_.add(key_slot(to), db_, {"UNLINK", to});
  Connection* node = feed_.direct(key_slot(from), db_);
  if (node == nullptr) return;
  KeyWriter writer(feed_, all_slots(), KeyWriter::Keys::kAbsent);
  Status copied = writer.select(db_.value);
  if (copied) copied = dump_key(*node, from, to, writer);
  writer.flush();
  feed_.fail_with(copied);
}

}  // namespace guccho::transfer
