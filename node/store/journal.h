// The undo journal of one transaction (docs/internals/undo.md).
//
// While a Scope lives, keyspaces add a step before each change. The keyspace saves a small value whole, and keeps a
// deleted big one. For a change within a big value, the type's code adds a step through of_elements(). Steps name keys
// and elements, and never point into a live value, so defragmentation may run. No other writer may touch the keys
// meanwhile.
#pragma once

#include <array>
#include <functional>
#include <memory_resource>
#include <optional>
#include <string_view>
#include <type_traits>
#include <unordered_set>
#include <utility>
#include <vector>

#include "node/store/key.h"

namespace guccho::store {

class Entry;
class Keyspace;

class Journal {
 public:
  // Longer strings are journaled by ranges. A dense HyperLogLog is shorter.
  static constexpr size_t kLongestWholeString = size_t{16} << 10;

  // Thrown before a change that the journal has no room for. undo() still restores everything.
  struct Full {};
  enum class WhenFull : bool { kThrow, kGiveUp };
  // Whether a journal of `bytes` may take `more`.
  using RoomCheck = bool (*)(size_t bytes, size_t more);

  Journal(WhenFull when_full, RoomCheck has_room) : when_full_(when_full), has_room_(has_room) {}
  ~Journal() { commit(); }
  Journal(const Journal&) = delete;
  Journal& operator=(const Journal&) = delete;

  // Makes a journal, or none, the active one of this thread.
  class Scope {
   public:
    explicit Scope(Journal* journal) : outer_(std::exchange(active_, journal)) {
      if (journal != nullptr) journal->wants_elements_ = false;
    }
    ~Scope() { active_ = outer_; }
    Scope(const Scope&) = delete;
    Scope& operator=(const Scope&) = delete;

   private:
    Journal* const outer_;
  };

  static Journal* active() { return active_; }
  // Calls `stop` once, at the next point between two changes. It may throw, and then only undo() may follow.
  void stop_before_next_change(void (*stop)()) { stop_ = stop; }

  size_t bytes() const { return bytes_; }
  // Only commit() may follow.
  bool has_given_up() const { return given_up_; }
  // Both empty the journal. `undone` hears of each key, possibly several times.
  void undo(const std::function<void(const KeyRef&)>& undone = {});
  void commit();

  // ---- for node/types, after Keyspace::before_change() and before the change ----

  // Null if the key needs no step. `bytes` is the size of the texts that the step will copy.
  static Journal* of_elements(size_t bytes = 0) {
    if (active_ == nullptr) return nullptr;
    active_->stop_if_asked();
    return active_->wants_elements_ && active_->admit(bytes) ? active_ : nullptr;
  }
  char* allocate(size_t bytes) { return static_cast<char*>(arena_.allocate(bytes + 1, 1)); }
  std::string_view copy(std::string_view text);
  // `undo(Keyspace&, const KeyRef&)` runs when all later steps are undone.
  template <class Undo>
  void add(const Undo& undo) {
    static_assert(std::is_trivially_destructible_v<Undo>);
    struct Own : Step {
      Undo undo;
    };
    const auto run = [](const Step& step) {
      static_cast<const Own&>(step).undo(*step.place->keyspace, step.place->key);
    };
    last_ = make(Own{{last_, place_, run}, undo});
  }
  // For a part of a value that one step restores, whatever happens to it later. False: it has that step already.
  bool cover_part(const void* value, std::string_view name);

 private:
  friend class Keyspace;

  static constexpr size_t kBytesPerStep = 96;
  static constexpr size_t kBytesPerCheck = size_t{256} << 10;

  struct Place {
    Keyspace* keyspace;
    KeyRef key;
  };
  struct Step {
    const Step* previous;
    const Place* place;
    void (*run)(const Step&);
  };
  struct Name {
    uint64_t hash;
    const void* owner;
    std::string_view bytes;
    friend bool operator==(const Name&, const Name&) = default;
  };
  struct NameHash {
    size_t operator()(const Name& name) const noexcept { return name.hash; }
  };

  template <class Object>
  Object* make(const Object& object) {
    return new (arena_.allocate(sizeof(Object), alignof(Object))) Object(object);
  }
  void stop_if_asked() {
    if (stop_ != nullptr) std::exchange(stop_, nullptr)();
  }
  bool admit(size_t bytes);
  // The next steps are about this key.
  void select(Keyspace& keyspace, const KeyRef& key);
  bool covers(const Keyspace& keyspace, const KeyRef& key) const {
    return covered_->contains({key.hash, &keyspace, key.bytes});
  }
  void cover_selected();
  void clear();

  static inline thread_local constinit Journal* active_ = nullptr;

  const WhenFull when_full_;
  const RoomCheck has_room_;
  std::array<std::byte, 4096> first_block_{};
  std::pmr::monotonic_buffer_resource arena_{first_block_.data(), first_block_.size()};
  // The keys and parts whose later changes need no step.
  std::optional<std::pmr::unordered_set<Name, NameHash>> covered_{std::in_place, &arena_};
  std::vector<std::pair<const Place*, Entry*>> kept_;  // deleted big values
  void (*stop_)() = nullptr;
  const Step* last_ = nullptr;
  const Place* place_ = nullptr;
  size_t bytes_ = 0;
  size_t admitted_ = kBytesPerCheck;
  bool wants_elements_ = false;
  bool given_up_ = false;
};

}  // namespace guccho::store
