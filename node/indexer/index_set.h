// All indexes of one worker. A write only notes its key, and the worker indexes the noted keys at the end of its turn.
//
// Only adopt(), a flush and the figures walk all indexes. The cost of anything else follows the indexes that it
// concerns.
#pragma once

#include <unordered_map>

#include "node/indexer/index_state.h"
#include "node/indexer/large_documents.h"
#include "node/indexer/prefix_tree.h"
#include "node/search/catalog/catalog.h"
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

  IndexSet() = default;
  IndexSet(const IndexSet&) = delete;
  IndexSet& operator=(const IndexSet&) = delete;

  // Keeps each index whose definition and keyspace are unchanged.
  void adopt(const search::Catalog& catalog, store::Keyspace& keyspace);
  // Returns null for an unknown name. A query must end when its index is not the one of that name any more.
  IndexPtr find(std::string_view name) const;
  bool empty() const { return indexes_.empty(); }
  bool has_work(UnixMillis now) const {
    return !notes_.empty() || was_flushed_ || !retired_.empty() || !building_.empty() || !linking_.empty() ||
           large_.has_work(now);
  }

  // ---- notes ----
  bool covers(std::string_view key) const {
    return by_prefix_.any_owner(key, [](const Held* /*held*/) { return true; });
  }
  // An index covers the key. `is_locked`: the write is part of a transaction over several primaries.
  void note(const store::KeyRef& key, bool is_locked);
  // For each index that covers the key.
  void note_transaction(std::string_view key, TransactionObserver& observer, Instant now) const;
  void note_flush() { was_flushed_ = true; }
  // Notes the keys of which an indexed field has expired. Returns whether there were any.
  bool note_expired_fields(LiveIndex& index, UnixMillis now);
  // Returns kDone if only keys of tentative slots are still noted, kMore if the time has run out before, and kBlocked
  // if the memory has.
  search::Progress apply_notes(const Turn& turn, const std::function<bool()>& has_time);
  // Notes are numbered in ascending order.
  uint64_t last_note() const { return last_note_; }
  // Whether a query may run that must see the writes up to this note. An error is the query's reply.
  Result<bool> is_ready(LiveIndex& index, uint64_t note) const;
  // The index is in the middle of a large document.
  bool is_changing(const LiveIndex& index) const { return large_.is_changing(index); }
  // In ascending order.
  std::vector<search::DocumentId> noted_documents(LiveIndex& index) const;

  // ---- index_work.cc ----
  // Frees, builds, or links vectors.
  search::Progress work(size_t budget, const Turn& turn);
  search::Progress work_on_large_documents(const Turn& turn, const std::function<bool()>& has_time);
  bool has_large_backlog() const { return large_.is_behind(); }
  // Frees the largest index, unless one is being freed.
  void give_up_largest(UnixMillis now);
  void retry_lost(UnixMillis now);
  IndexState state() const;

  struct Totals {
    uint64_t documents = 0;
    uint64_t bytes = 0;
  };
  Totals totals() const;
  size_t building() const { return building_.size(); }
  size_t lost() const { return lost_.size(); }

 private:
  struct Note {
    Slot slot;
    uint64_t number = 0;  // of the key's first change
    bool was_locked = false;
  };
  struct Held {
    IndexPtr index;
    // The size of its predecessor. Keys must not take that memory before this index is built.
    uint64_t claimed_bytes = 0;
    std::optional<UnixMillis> gave_up_at = {};  // stays until the index is whole again
    bool is_linking = false;
  };

  // ---- index_set.cc ----
  void replace(Held& held, search::DefinitionPtr definition);
  void list_work();
  void list_if_linking(Held& held);
  void follow_unnamed_changes();
  size_t update(Held& held, const store::KeyRef& key, const Turn& turn, LargeDocuments::Source source);
  void retire(const IndexPtr& index);

  // ---- index_work.cc ----
  search::Progress build(size_t budget, const Turn& turn);
  search::Progress scan(size_t budget, const Turn& turn);
  void link(size_t budget);
  void give_up(Held& held, UnixMillis now);

  store::Keyspace* keyspace_ = nullptr;
  KeyScan scan_;
  std::map<std::string, Held, std::less<>> indexes_;
  PrefixTree<Held*> by_prefix_;
  std::vector<Held*> building_;
  std::vector<Held*> linking_;  // their vectors have a backlog
  std::vector<Held*> lost_;     // they are empty, and refuse queries until their next build
  std::vector<IndexPtr> retired_;

  std::unordered_map<std::string, Note, store::NameHash, std::equal_to<>> notes_;
  LargeDocuments large_;
  size_t noted_bytes_ = 0;  // in this turn
  uint64_t last_note_ = 0;
  bool was_flushed_ = false;
  int64_t scanned_bytes_ = 0;  // the growth of the builds since their last reservation
};

}  // namespace guccho::indexer
