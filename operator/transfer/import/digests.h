// A number for each key and library, which is equal for equal content on any server.
#pragma once

#include <functional>
#include <set>

#include "operator/transfer/keys/elements.h"
#include "operator/transfer/keys/key_sink.h"

namespace guccho::transfer {

struct KeyDigest {
  uint64_t content = 0;
  int64_t expiry = 0;  // milliseconds since 1970; 0: none
};

// It leaves out the times of a stream's consumers, and keys and fields that have expired.
class Digests final : public KeySink, private ElementSink {
 public:
  using Take = std::function<Status(Database, std::string_view key, KeyDigest)>;
  Digests(const SlotSet& slots, UnixMillis now, Take take) : KeySink(slots), now_(now), take_(std::move(take)) {}

  Status function(std::string_view code) override;
  const std::set<uint64_t>& libraries() const { return libraries_; }

 private:
  Status take(Slot slot, rdb::Record&& record) override;
  void element(std::span<const std::string_view> words, int64_t expiry) override;
  void add_groups();

  const UnixMillis now_;
  const Take take_;
  std::set<uint64_t> libraries_;
  // Of the key that is being read.
  KeyType type_ = KeyType::kString;
  uint64_t content_ = 0;
  bool has_elements_ = false;
  store::StreamImage stream_;
};

}  // namespace guccho::transfer
