// The documents that wait for the memory to be indexed. Their indexes stay, and answer no query meanwhile.
#pragma once

#include <functional>
#include <map>
#include <optional>
#include <string>

#include "node/indexer/turn.h"
#include "node/search/schema/definition.h"
#include "node/store/key.h"

namespace guccho::indexer {

class LargeDocuments {
 public:
  // A document that was refused asks again after this time.
  static constexpr Millis kRetryPause{1000};

  // False: the document waits here. Only one document at a time asks for room, so they keep their order.
  bool reserve(const store::KeyRef& key, uint64_t bytes, const Turn& turn);
  // The key has changed, so it may need less now.
  void forget(std::string_view key);
  // Keys or indexes have gone. Forgets each document for which `stays` returns false.
  void keep_only(const std::function<bool(const store::KeyRef&)>& stays);

  bool is_due(UnixMillis now) const;
  // Calls `index` for the next document that has room now.
  void retry(const Turn& turn, const std::function<void(const store::KeyRef&)>& index);

  // Returns kGo if the index lacks no document, and kRefuse if one of its documents was refused.
  Grant state_of(const search::Definition& definition) const;
  // Returns nullopt if no document was refused.
  std::optional<std::string_view> refused_key() const;
  bool empty() const { return waiting_.empty(); }

 private:
  struct Document {
    Slot slot;
    uint64_t bytes = 0;
    bool was_refused = false;
  };

  std::map<std::string, Document, std::less<>> waiting_;
  std::string next_;  // a round of attempts goes on with this key or the one after it
  std::optional<UnixMillis> round_ended_at_;
  uint64_t granted_ = 0;  // to the document that retry() is indexing
};

}  // namespace guccho::indexer
