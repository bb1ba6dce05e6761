// All indexes of one worker. A write only notes its key, and the worker indexes the noted keys at the end of its turn.
#pragma once

#include <unordered_map>

#include "node/indexer/live_index.h"
#include "node/search/catalog/catalog.h"
#include "node/search/catalog/index_sizes.h"
#include "node/store/name_hash.h"

namespace guccho::indexer {

class IndexSet {
 public:
  using IndexPtr = std::shared_ptr<LiveIndex>;

  // Beyond this size of notes, the indexes read all keys again. Only a load or a script writes so much in one turn.
  static constexpr size_t kMostNotedBytes = size_t{8} << 20;
  // Further notes are applied without regard to time, since expiry and replication do not wait as writers do.
  static constexpr size_t kMostWaitingNotes = 8192;
  // An index that lacked memory is built again after this time.
  static constexpr Millis kRetryPause{10'000};

  // Keeps each index whose definition and keyspace are unchanged.
  void adopt(const search::Catalog& catalog, store::Keyspace& keyspace);
  // Returns null for an unknown name. A query must end when its index is not the one of that name any more.
  IndexPtr find(std::string_view name) const;
  bool is_idle() const { return indexes_.empty() && retired_.empty(); }

  // ---- notes ----
  void note(const store::KeyRef& key);
  void note_flush() { was_flushed_ = true; }
  // Returns true if only keys of tentative slots are still noted, and false if the time has run out before.
  bool apply_notes(const Turn& turn, const std::function<bool()>& has_time);
  // Notes are numbered in ascending order.
  uint64_t last_note() const { return last_note_; }
  bool has_notes_until(const LiveIndex& index, uint64_t number) const;
  // In ascending order.
  std::vector<search::DocumentId> noted_documents(LiveIndex& index) const;

  // Frees, builds, or links vectors. A build that grows while `is_full` holds gives up.
  search::Progress work(size_t budget, const Turn& turn, const std::function<bool()>& is_full);
  // About how much memory work() will free.
  size_t retired_bytes() const;

  struct Totals {
    uint64_t documents = 0;
    uint64_t bytes = 0;
    uint64_t vector_backlog = 0;
    uint64_t building = 0;
    uint64_t without_memory = 0;
  };
  Totals totals() const;
  // Without the memory that work() will free.
  void add_sizes(search::IndexSizes& sizes) const;

 private:
  struct Note {
    Slot slot;
    uint64_t number = 0;  // of the key's first change
  };
  struct Held {
    IndexPtr index;
    std::optional<UnixMillis> gave_up_at = {};
  };

  void update(const store::KeyRef& key, const Turn& turn);
  void restart(Held& held);
  void follow_unnamed_changes(Held& held, const Turn& turn);
  void release_if_lacking(Held& held, UnixMillis now);

  std::map<std::string, Held, std::less<>> indexes_;
  std::vector<IndexPtr> retired_;
  std::unordered_map<std::string, Note, store::NameHash, std::equal_to<>> notes_;
  size_t noted_bytes_ = 0;  // in this turn
  int64_t unchecked_growth_ = 0;
  uint64_t last_note_ = 0;
  bool was_flushed_ = false;
};

}  // namespace guccho::indexer
