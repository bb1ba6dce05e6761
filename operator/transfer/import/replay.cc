// Most commands go to their slot as they are. The rest of this file is for keys of several shards.
#include "operator/transfer/import/replay.h"

#include <fmt/format.h>

#include <algorithm>

#include "node/commands/text.h"
#include "node/resp/reply_reader.h"
#include "operator/transfer/import/batch.h"
#include "operator/transfer/keys/dump.h"
#include "operator/transfer/target/key_writer.h"

namespace guccho::transfer {
namespace {

bool is_any_of(std::string_view word, Words names) {
  return std::ranges::any_of(names, [&](std::string_view name) { return commands::equals_ignore_case(name, word); });
}

// Redis 8.6 replicates the names by which XADD knows a repeated entry. The source has decided that this one is none.
std::vector<std::string_view> without_producer(Arguments xadd) {
  std::vector<std::string_view> out(xadd.begin(), xadd.end());
  for (auto word = out.begin() + 2; word != out.end() && !word->contains('-'); ++word) {
    const ptrdiff_t words = is_any_of(*word, {"idmp"}) ? 3 : is_any_of(*word, {"idmpauto"}) ? 2 : 0;
    if (words == 0 || words > out.end() - word) continue;
    out.erase(word, word + words);
    break;
  }
  return out;
}

}  // namespace

void Replay::write(Slot slot, Arguments command) {
  batch_ != nullptr ? batch_->add(slot, db_, command) : feed_.add(slot, db_, command);
}

Feed& Replay::direct_feed() {
  if (batch_ != nullptr) batch_->leave_transactions();
  return feed_;
}

bool Replay::may_be_for_a_move(Arguments command) {
  return is_any_of(command[0], {"del", "unlink", "cluster", "flushall", "trimslots"});
}

Result<Replay::Outcome> Replay::apply(Arguments command, const SlotSet& slots) {
  const commands::CommandSpec* spec = commands::resolve(command);
  // These change no key that the source owns, or only its memory of repeated stream entries.
  const bool is_skipped = is_any_of(command[0], {"multi", "exec", "replconf", "publish", "spublish", "trimslots",
                                                 "xidmprecord", "xcfgset"}) ||
                          (is_any_of(command[0], {"cluster"}) && (spec == nullptr || spec->name != "flushslot"));
  if (is_skipped) return Outcome::kDone;
  if (spec == nullptr || !commands::arity_fits(*spec, command.size())) {
    return fail(fmt::format("the source has run {}, which Guccho lacks", quoted_key(command[0])));
  }
  if (spec->keys.empty() || !commands::find_keys(*spec, command, keys_) || keys_.empty()) {
    return apply_without_keys(*spec, command, slots);
  }
  const Slot first = key_slot(command[keys_[0].index]);
  size_t ours = 0;
  bool is_one_shard = true;
  for (const commands::KeyPosition& key : keys_) {
    const Slot slot = key.index == keys_[0].index ? first : key_slot(command[key.index]);
    ours += slots.contains(slot) ? 1 : 0;
    is_one_shard &= feed_.is_one_shard(first, slot);
  }
  if (ours == 0) return Outcome::kDone;
  if (!feed_.has_one_shard() && commands::has_patterns_beyond_slot(*spec, command)) {
    return fail(fmt::format("the source has run SORT of {} with BY or GET, which needs a target of one primary",
                            quoted_key(command[1])));
  }
  if (spec->name == "xadd") {
    write(first, without_producer(command));
  } else if (ours == keys_.size() && is_one_shard) {
    write(first, command);
  } else if (is_any_of(spec->name, {"del", "unlink", "mset", "msetnx"})) {
    // MSETNX is replicated only when it has set its keys.
    for (const commands::KeyPosition& key : keys_) {
      const Slot slot = key_slot(command[key.index]);
      if (slots.contains(slot) && spec->name.starts_with("mset"))
        write(slot, Words{"SET", command[key.index], command[key.index + 1]});
      if (slots.contains(slot) && !spec->name.starts_with("mset")) write(slot, Words{"UNLINK", command[key.index]});
    }
  } else if (ours != keys_.size()) {
    return Outcome::kSpansFollowers;
  } else {
    apply_over_shards(*spec, command);
  }
  return Outcome::kDone;
}

Result<Replay::Outcome> Replay::apply_without_keys(const commands::CommandSpec& spec, Arguments command,
                                                   const SlotSet& slots) {
  const std::string_view name = spec.full_name;
  if (name == "select") {
    db_ = Database(static_cast<uint16_t>(number_in(command[1])));
  } else if (name == "ping") {
    const bool is_mark = command.size() == 2 && command[1].starts_with(kIntakePing);
    if (is_mark && IntakeMark::read(command[1].substr(kIntakePing.size())).is_partial())
      return Outcome::kSourceIsPartial;
  } else if (name == "flushall" || name == "flushdb") {
    direct_feed().clear(slots, name == "flushdb" ? std::optional(db_) : std::nullopt);
  } else if (name == "cluster|flushslot") {
    const Result<Slot> gone = parse_slot(command[2]);
    if (gone && slots.contains(*gone)) direct_feed().clear(SlotSet::where([&](Slot slot) { return *gone == slot; }));
  } else if (name == "swapdb") {
    if (slots.size() != kSlotCount) return Outcome::kSpansFollowers;
    direct_feed().add_to_all(command);
  } else if (name == "function|load") {
    // Each shard of a source sends the same library.
    direct_feed().add_to_all(Words{"FUNCTION", "LOAD", "REPLACE", command.back()});
  } else if (name == "function|restore") {
    const bool flushes = is_any_of(command.back(), {"flush"});
    direct_feed().add_to_all(Words{"FUNCTION", "RESTORE", command[2], flushes ? "FLUSH" : "REPLACE"});
  } else if (name.starts_with("function|") || name.starts_with("script|")) {
    direct_feed().add_to_all(command, "ERR Library not found");
  } else {
    return fail(
        fmt::format("the source has replicated {} without a key, so its shard is not known", quoted_key(command[0])));
  }
  return Outcome::kDone;
}

void Replay::apply_over_shards(const commands::CommandSpec& spec, Arguments command) {
  if (batch_ != nullptr) batch_->leave_transactions();
  if (spec.name == "lmove" || spec.name == "rpoplpush") {
    move_item(command);
  } else if (spec.name == "smove") {
    feed_.add(key_slot(command[1]), db_, {"SREM", command[1], command[3]});
    feed_.add(key_slot(command[2]), db_, {"SADD", command[2], command[3]});
  } else {
    run_beside_copies(command);
  }
}

void Replay::move_item(Arguments command) {
  const bool from_left = command.size() > 4 && is_any_of(command[3], {"left"});
  const bool to_right = command.size() > 4 && is_any_of(command[4], {"right"});
  const std::string item = feed_.call(key_slot(command[1]), db_, {from_left ? "LPOP" : "RPOP", command[1]});
  if (item.starts_with("$-")) return;
  feed_.add(key_slot(command[2]), db_, {to_right ? "RPUSH" : "LPUSH", command[2], resp::text_of(item)});
}

// The command runs at the shard of its destination, on copies of the keys of other shards.
void Replay::run_beside_copies(Arguments command) {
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
  feed_.add(home, db_, std::vector<std::string_view>(words.begin(), words.end()));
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
