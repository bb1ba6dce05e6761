// The documents that a worker indexes or removes in steps, one after another. An index answers no query while it has
// such a document here.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>

#include "node/indexer/live_index.h"

namespace guccho::indexer {

class LargeDocuments {
 public:
  // A document that was refused its memory asks again after this time.
  static constexpr Millis kRetryPause{1000};

  enum class Source : bool { kWrite, kBuild };
  // Reads the key again for this index, now or in later steps. Returns the cost.
  size_t update(LiveIndex& index, const store::KeyRef& key, UnixMillis now, Source source);
  // The index is about to be freed.
  void forget(LiveIndex& index);
  // Keys have gone without a note of their names.
  void follow_flush();

  struct Step {
    search::Progress progress = search::Progress::kDone;
    LiveIndex* changed = nullptr;  // it has taken a document in
    LiveIndex* failed = nullptr;   // its memory has run out in the middle of a document, so it must be given up
  };
  Step step(const Turn& turn);
  bool has_work(UnixMillis now) const;
  // Large documents are written faster than they are indexed.
  bool is_behind() const { return is_behind_; }

  bool is_changing(const LiveIndex& index) const { return running_ && running_->name.first == &index; }
  // Returns false while a query must wait. An error is the query's reply.
  Result<bool> is_complete(LiveIndex& index) const;
  // Returns nullopt if no document was refused its memory.
  std::optional<std::string_view> refused_key() const;

 private:
  using Name = std::pair<LiveIndex*, std::string>;
  // The value is the memory that a document needs to begin.
  using Queue = std::map<Name, uint64_t>;

  struct Running {
    Running(Name its_name, UnixMillis now);

    const Name name;
    LiveIndex::Outcome outcome;
    search::Stepwise work;
    std::ranges::iterator_t<search::Stepwise> next;
  };

  bool is_retry_due(UnixMillis now) const;
  Step begin(const Turn& turn);
  Step go_on(const Turn& turn);
  Step end_step();
  void refuse(Name name, uint64_t bytes, UnixMillis now);

  // A name is in at most one of these three. Written documents go first, since writers may be waiting for them.
  Queue written_;
  Queue found_;                                // by builds, or due for another attempt
  std::map<Name, std::string> beyond_limits_;  // with the reason
  // A document stays here during another attempt.
  Queue refused_;
  UnixMillis refused_at_{};
  std::optional<Running> running_;
  bool runs_write_ = false;
  bool has_late_write_ = false;  // a written document has outlasted a step
  bool is_behind_ = false;
};

}  // namespace guccho::indexer
