// Applies the commands of a source's stream to a target that may be divided in another way.
#pragma once

#include "node/commands/command.h"
#include "operator/transfer/keys/log_origin.h"
#include "operator/transfer/target/feed.h"

namespace guccho::transfer {

class CheckpointedBatch;

class Replay {
 public:
  enum class Outcome : uint8_t {
    kDone,
    kSpansFollowers,   // it has keys in the slots, and keys outside of them
    kSourceIsPartial,  // the source is a copy itself, and is being filled anew
  };

  explicit Replay(Feed& feed, CheckpointedBatch* batch = nullptr) : feed_(feed), batch_(batch) {}

  // A source deletes the keys of slots that leave it in the same words as a client does.
  static bool may_be_for_a_move(const commands::CommandSpec* spec, Arguments command);
  // Commands on other slots are skipped. An error names a command that cannot be applied.
  // `spec` is the result of commands::resolve().
  Result<Outcome> apply(const commands::CommandSpec* spec, Arguments command, const SlotSet& slots);
  // Keys that do not pass count as outside of the slots.
  void set_filter(std::function<bool(std::string_view key)> filter) { filter_ = std::move(filter); }
  void set_origin(LogOrigin origin) { origin_ = origin; }
  void select(Database db) { db_ = db; }
  Database database() const { return db_; }

 private:
  bool passes(std::string_view key) const { return !filter_ || filter_(key); }
  void write(Slot slot, Arguments command, Effect effect = Effect::kOptional);
  // For a step that needs replies, or that concerns whole shards.
  Feed& direct_feed();
  Result<Outcome> apply_without_keys(const commands::CommandSpec& spec, Arguments command, const SlotSet& slots);
  Effect effect_of(const commands::CommandSpec& spec) const;
  void apply_over_shards(const commands::CommandSpec& spec, Arguments command);
  void write_key_by_key(const commands::CommandSpec& spec, Arguments command, const SlotSet& slots);
  void run_beside_copies(Arguments command, Effect effect);
  void copy_key(std::string_view from, std::string_view to);

  Feed& feed_;
  CheckpointedBatch* batch_;
  Database db_;
  LogOrigin origin_ = LogOrigin::kGuccho;
  std::function<bool(std::string_view)> filter_;
  std::vector<commands::KeyPosition> keys_;
};

}  // namespace guccho::transfer
