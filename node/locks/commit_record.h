// The records of the commit protocol. In the log each is the argument of a PING, and in a snapshot an auxiliary field.
// Other servers skip both. A list is its length and then its elements.
//
//   txn lineage <number>
//   txn prepare <lock> <coordinator> <slots> <decider's lock> <lineage> <shard> <slot> <writes>
//   txn commit <lock> <coordinator> <one slot of each prepared owner> <replies, if any>
//   txn end <lock>
//   txn forget 0 <locks>
#pragma once

#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "node/locks/lock.h"

namespace guccho::locks {

inline constexpr std::string_view kCommitPrefix = "txn ";
inline constexpr std::string_view kCommitField = "guccho-transaction";

struct CommitRecord {
  enum class Kind : uint8_t {
    kLineage,
    kPrepare,
    kCommit,
    kEnd,  // at the decider "aborted", and at another owner "finished"
    kForget,
  };
  Kind kind = Kind::kEnd;
  uint64_t id = 0;
  NodeId coordinator = {};
  std::vector<Slot> slots = {};
  Prepared prepared = {};
  std::vector<LockId> forgotten = {};
  std::string replies = {};  // in RESP. The record has them in the form of writes.h, one line a word
};

std::string print_commit_record(const CommitRecord& record);
// Returns nullopt if the text is malformed.
std::optional<CommitRecord> parse_commit_record(std::string_view text);

// Steps carry these too. A printed text ends with a blank.
std::string print_slots(std::span<const Slot> slots);
std::optional<std::vector<Slot>> take_slots(std::string_view& text);
std::string print_decider(const Decider& decider);
std::optional<Decider> take_decider(std::string_view& text);

}  // namespace guccho::locks
