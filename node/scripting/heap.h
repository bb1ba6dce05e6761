// The memory of one interpreter: it is counted, and a script gets more only while the node has room.
//
// Lua 5.1 raises an error when an allocation fails, and ends the process when no protected call catches that error. So
// the heap refuses only while a `Limit` says that a protected call runs. Lua 5.1 also cannot collect garbage inside an
// allocation. So the heap makes the collector run early, as soon as the node lacks the room for the heap to double.
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <string_view>
#include <utility>

#include "node/base/memory_limit.h"
#include "node/scripting/lua.h"

namespace guccho::scripting {

// The bytes that all interpreters of the process hold, within 32 KiB for each. Any thread; one atomic load.
uint64_t script_memory();

inline constexpr std::string_view kNoRoomForScript = "OOM the script needs more memory than the node has left";

// Whether so many bytes more fit; tests have their own.
using RoomCheck = bool (*)(uint64_t bytes);

class Heap {
 public:
  // The heap asks for room once per this many allocated bytes.
  static constexpr size_t kStep = size_t{256} << 10;
  // The heap may grow by this much on a node without room, so that a small script can still drain a queue there.
  static constexpr size_t kAllowance = size_t{512} << 10;

  explicit Heap(RoomCheck has_room = has_room_for) : has_room_(has_room) {}
  // The interpreter must be closed by then.
  ~Heap();
  Heap(const Heap&) = delete;
  Heap& operator=(const Heap&) = delete;

  // The one interpreter of this heap, without libraries. Null when the system has no memory.
  lua_State* new_state();
  static Heap& of(lua_State* lua);

  // Turns refusals on or off for its lifetime. A Lua error must not pass it: use set_limited() where one could.
  class Limit {
   public:
    Limit(Heap& heap, bool limited) : heap_(heap), before_(heap.set_limited(limited)) {}
    ~Limit() { heap_.set_limited(before_); }
    Limit(const Limit&) = delete;
    Limit& operator=(const Limit&) = delete;

   private:
    Heap& heap_;
    const bool before_;
  };
  bool set_limited(bool limited) { return std::exchange(limited_, limited); }
  bool is_limited() const { return limited_; }

  // Whether the script may take this many bytes, in the heap or beside it.
  bool admits(size_t bytes) {
    if (bytes > credit_) return ask(bytes);
    credit_ -= bytes;
    return true;
  }
  // Whether the heap has refused something since the last call.
  bool take_refused() { return std::exchange(refused_, false); }

  // One buffer for the text that a library function builds. The heap owns it, since a Lua error runs no destructor.
  // Returns at least `bytes`, with the old content, or null after a refusal.
  char* scratch(size_t bytes);
  size_t scratch_size() const { return scratch_size_; }
  void shrink_scratch();

  // Whether settle() will collect garbage.
  bool has_grown() const;
  // After a script: gives back the memory that it left.
  void settle();
  // Collects all garbage, whether the heap has grown or not.
  void collect();
  size_t used() const { return used_; }

 private:
  static void* allocate(void* heap, void* block, size_t old_size, size_t size);
  void* resize(void* block, size_t old_size, size_t size);
  void* take_block(size_t size);
  void keep_or_free(void* block, size_t size);
  void free_spares();
  void* grow_large(void* block, size_t old_size, size_t size);
  bool ask(size_t bytes);
  bool grant(size_t bytes);
  bool trim();
  void collect_soon();
  void publish();

  const RoomCheck has_room_;
  lua_State* lua_ = nullptr;
  bool limited_ = false;
  bool refused_ = false;
  bool refusing_ = false;  // the last answer was a refusal
  bool tight_ = false;     // the collector runs early

  size_t used_ = 0;
  size_t credit_ = kStep;  // may be allocated before the next question
  size_t approved_ = 0;    // the size for which the node last had room, or a smaller one since then
  size_t published_ = 0;   // this heap's part of script_memory()
  size_t settled_ = 0;     // the size after the last collection by settle()
  size_t peak_ = 0;        // since then
  size_t freed_ = 0;       // since the last trim
  size_t fresh_ = 0;       // allocated since the last collect_soon()

  // Freed small blocks by their footprint over 16. Each holds the next one.
  std::array<void*, 33> spares_{};
  size_t spare_bytes_ = 0;

  char* scratch_ = nullptr;
  size_t scratch_size_ = 0;
};

// Raises the error that Lua raises for a failed allocation.
int raise_no_memory(lua_State* lua);
// Whether the text is that error's, perhaps behind the places that passed it on.
bool is_no_memory(std::string_view error);
// Raises it unless the script may take `bytes` beside the heap.
void require_room(lua_State* lua, size_t bytes);

}  // namespace guccho::scripting
