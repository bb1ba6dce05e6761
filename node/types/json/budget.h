// The work and the memory that one command may take, and its first error. After an error, all work stops early.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "node/types/json/limits.h"

namespace guccho::json {

class Budget {
 public:
  using RoomCheck = bool (*)(uint64_t bytes);
  static constexpr uint64_t kBytesPerCheck = uint64_t{1} << 20;

  // Has no limits: a replica must repeat whatever its primary has done.
  Budget() = default;
  explicit Budget(RoomCheck has_room) : steps_left_(kMostSteps), has_room_(has_room) {}

  bool failed() const { return !error_.empty(); }
  // A whole error reply, with its code.
  const std::string& error() const { return error_; }
  // Returns false, as the other functions do when they fail.
  bool fail(std::string_view code, std::string_view text);

  bool spend(uint64_t steps) {
    if (steps >= steps_left_) return fail("ERR", "the query takes more than 50 million steps");
    steps_left_ -= steps;
    return true;
  }
  // Call it before the memory is allocated.
  bool take(uint64_t bytes) {
    unchecked_bytes_ += bytes;
    return unchecked_bytes_ < kBytesPerCheck ? !failed() : check_room();
  }
  bool allows_matches(size_t count) {
    return count <= kMostMatches || has_room_ == nullptr || fail("ERR", "the path has more than 4 million matches");
  }
  bool allows_reply(size_t bytes) { return bytes < checked_reply_bytes_ || check_reply(bytes); }

 private:
  bool check_room();
  bool check_reply(size_t bytes);

  uint64_t steps_left_ = UINT64_MAX;
  uint64_t unchecked_bytes_ = 0;
  size_t checked_reply_bytes_ = kBytesPerCheck;
  RoomCheck has_room_ = nullptr;
  std::string error_;
};

// Makes room for `more` items, unless the budget fails.
template <class T>
bool reserve_more(std::vector<T>& items, size_t more, Budget& budget) {
  if (items.size() + more <= items.capacity()) return true;
  const size_t capacity = 2 * items.size() + more;
  if (budget.take(capacity * sizeof(T))) items.reserve(capacity);
  return !budget.failed();
}

}  // namespace guccho::json
