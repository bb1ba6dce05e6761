// One thread's pipelines to all primaries of a target. Commands for one primary keep their order.
#pragma once

#include <deque>
#include <set>

#include "node/resp/request_builder.h"
#include "operator/transfer/attempt.h"
#include "operator/transfer/shard.h"

namespace guccho::transfer {

// A function may have moved to another library in the stream of one shard, and not yet in that of another. The stream
// that is behind makes the same move later, so this refusal of a library passes.
inline constexpr std::string_view kFunctionExists = "ERR Function ";

// A feed puts this text before a node's OOM error.
inline constexpr std::string_view kTooSmall = "the cluster is too small: ";

// A node answers so while the cluster changes.
bool is_passing_refusal(const Error& error);

// What the reply to a write must show.
enum class Effect : bool { kOptional, kRequired };
// Whether a write has found no place to write to: its reply is null, or an empty list of results.
bool shows_no_effect(std::string_view reply);
// It stands in the place of a node's error.
inline constexpr std::string_view kNoEffect =
    "a write that does nothing here, although the source has logged it (Guccho lacks Redis' "
    "json-auto-create-deep-paths)";

// The first error stays, and makes all further steps do nothing. It gives the attempt up unless the cluster is
// changing.
class Feed {
 public:
  // In a rehearsal the nodes run nothing, and only a lack of rights is an error. See rights.h.
  enum class Mode : bool { kWrite, kRehearsal };
  Feed(const Cluster& cluster, const std::vector<Shard>& shards, Attempt& attempt, Mode mode = Mode::kWrite);

  // From now on, an error reply with this text counts as done.
  void tolerate(std::string text) { tolerated_ = std::move(text); }

  const Status& status() const { return status_; }
  void fail_with(const Status& status);
  bool is_one_shard(Slot a, Slot b) const { return lane_of_[a.value] == lane_of_[b.value]; }
  bool has_one_shard() const { return lanes_[lane_of_[0]].slots.size() == kSlotCount; }

  void add(Slot slot, Database db, const resp::RequestBuilder& request);
  void add(Slot slot, Database db, Arguments request, Effect effect = Effect::kOptional);
  void add(Slot slot, Database db, Words request) { add(slot, db, Arguments(request.begin(), request.size())); }
  // `tolerated`: an error reply with this text counts as done.
  void add_to_all(Arguments request, std::string_view tolerated = {});
  // Each primary keeps the newest of these catalogs. An empty one drops all index definitions.
  void add_indexes(std::string_view catalog);
  // From now on, add_indexes() only calls this.
  void divert_indexes(std::function<void(std::string_view catalog)> take) { take_indexes_ = std::move(take); }
  // Each primary takes the catalog of an import's source, whatever its version.
  void set_current_indexes(std::string_view catalog);
  // Deletes the keys of these slots, in one database or in all.
  void clear(const SlotSet& slots, std::optional<Database> db = std::nullopt);
  uint64_t count_keys(const SlotSet& slots);
  // Waits for all replies.
  Status settle();

  // The idle connection to the slot's primary, for a command whose reply matters. Null after an error, and in a
  // rehearsal.
  Connection* direct(Slot slot, Database db);
  // The reply of such a command; empty after an error.
  std::string call(Slot slot, Database db, Arguments request);
  std::string call(Slot slot, Database db, Words request) { return call(slot, db, Arguments(request)); }

 private:
  struct Batch {
    resp::Buffer bytes;
    size_t requests = 0;
    std::vector<size_t> with_required_effect;  // positions of requests, ascending
  };
  struct Lane {
    Connection node;
    SlotSet slots;
    Database db = {};
    std::set<uint16_t> confirmed = {};  // databases that the node has let this connection select
    Batch filling = {};
    Batch sent = {};
  };

  bool is_tolerated(const Error& error) const;
  void keep_alive();
  Batch& batch_for(Lane& lane, Database db);
  void send_if_full(Lane& lane);
  // Sends the filling batch, then reads the replies of the batch before it.
  void advance(Lane& lane);
  void settle(Lane& lane);
  void clear_slot(Slot slot, Database db);

  Attempt& attempt_;
  const Mode mode_;
  std::string tolerated_;
  std::function<void(std::string_view)> take_indexes_;
  Instant next_keep_alive_{};
  Status status_;
  std::vector<Lane> lanes_;
  std::vector<uint16_t> lane_of_ = std::vector<uint16_t>(kSlotCount);
};

}  // namespace guccho::transfer
