// The scripts that the node knows, by their SHA-1: one cache for all workers. Interpreters compile them for themselves.
#pragma once

#include <atomic>
#include <cstdint>
#include <memory>
#include <mutex>
#include <string>
#include <string_view>
#include <unordered_map>
#include <vector>

#include "node/base/memory_limit.h"
#include "node/scripting/habits.h"
#include "node/scripting/sha1.h"
#include "node/scripting/shebang.h"

namespace guccho::scripting {

// How a script came to the node.
enum class Origin : uint8_t {
  kLoad,     // SCRIPT LOAD, or another node: it stays until a flush
  kEval,     // the cache may evict it
  kPrimary,  // the primary's stream or the AOF, which may name it again: it stays, and is never refused
};

struct Script {
  enum class State : uint8_t { kEvictable, kKept, kEvicted };

  Sha1 sha;
  std::string body;
  ScriptHead head;
  std::shared_ptr<Habits> habits = std::make_shared<Habits>();
  // The cache writes these two.
  mutable std::atomic<State> state{State::kEvictable};
  mutable std::atomic<uint64_t> last_use{0};
};

// Any thread.
class ScriptCache {
 public:
  // Limits of the scripts that only EVAL has named; the least recently used one goes first. Valkey has the same count.
  static constexpr size_t kMostEvalScripts = 500;
  static constexpr size_t kMostEvalBytes = size_t{16} << 20;

  explicit ScriptCache(bool (*has_room)(uint64_t) = has_room_for) : has_room_(has_room) {}

  using Entry = std::shared_ptr<const Script>;
  // By a name in any letter case; null when there is none.
  Entry find(std::string_view sha) const;
  // Keeps the one that is there already. Null: the node has no room for it.
  Entry add(std::string_view body, const ScriptHead& head, Origin origin);
  // Takes no lock, and writes only once between two new scripts.
  void note_use(const Script& script) const {
    const uint64_t now = clock_.load(std::memory_order_relaxed);
    if (script.last_use.load(std::memory_order_relaxed) != now) script.last_use.store(now, std::memory_order_relaxed);
  }
  uint64_t evictions() const { return evictions_.load(std::memory_order_acquire); }
  std::vector<std::string> names() const;
  // Many scripts are freed later: some by each call of free_flushed(), and two for each new script.
  void flush();
  void free_flushed();
  // Changes with each flush: what an interpreter compiled before is forgotten.
  uint64_t generation() const { return generation_.load(std::memory_order_acquire); }
  size_t size() const;
  size_t bytes() const;

 private:
  bool has_room_for_script(size_t bytes) const;
  void evict_for(size_t bytes);
  void erase_flushed(size_t most);
  void remove_evictable(const Script& script);

  bool (*const has_room_)(uint64_t);
  mutable std::mutex mutex_;
  std::unordered_map<std::string, Entry> scripts_;
  std::vector<std::unordered_map<std::string, Entry>> flushed_;
  size_t bytes_ = 0;
  std::vector<const Script*> evictable_;
  size_t evictable_bytes_ = 0;
  std::atomic<uint64_t> generation_{0};
  std::atomic<uint64_t> evictions_{0};
  std::atomic<uint64_t> clock_{0};  // goes on with each new script
};

}  // namespace guccho::scripting
