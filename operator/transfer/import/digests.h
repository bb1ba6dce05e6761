// A number for each key and library, which is equal for equal content on any server.
#pragma once

#include <functional>
#include <set>

#include "node/types/digest.h"
#include "operator/transfer/keys/key_sink.h"

namespace guccho::transfer {

struct KeyDigest {
  uint64_t content = 0;
  int64_t expiry = 0;  // milliseconds since 1970; 0: none
};

// It leaves out the times of a stream's consumers, and keys and fields that have expired.
class Digests final : public KeySink {
 public:
  using Take = std::function<Status(Database, std::string_view key, KeyDigest)>;
  Digests(const SlotSet& slots, UnixMillis now, Take take) : KeySink(slots), now_(now), take_(std::move(take)) {}

  Status function(std::string_view code) override;
  bool needs_series_links() const override { return false; }
  const std::set<uint64_t>& libraries() const { return libraries_; }
  const search::CatalogPtr& catalog() const { return catalog_; }

 private:
  Status take_indexes(std::string_view catalog) override;
  Status take(Slot slot, rdb::Record&& record) override;

  const UnixMillis now_;
  const Take take_;
  std::set<uint64_t> libraries_;
  search::CatalogPtr catalog_ = search::Catalog::empty();
  std::unique_ptr<types::Digest> digest_;  // of the key that is being read
};

}  // namespace guccho::transfer
