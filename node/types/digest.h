// A number for one value, which is equal for equal content on any server and in any form of RDB.
#pragma once

#include <optional>

#include "node/base/crc.h"
#include "node/base/random.h"
#include "node/rdb/image.h"

namespace guccho::types {

inline uint64_t chained(uint64_t digest, std::string_view word) {
  return Rng(crc64(digest, word) + word.size()).next();
}

// A chain of checksums where the order of elements counts, and a sum where it does not.
class Digest : public rdb::ElementSink {
 public:
  enum class Order : bool { kIgnored, kCounts };
  // It leaves out the fields that have expired by `now`.
  Digest(Order order, UnixMillis now) : order_(order), now_(now) {}

  // Adds the value's next part, and may take the part's content.
  virtual void add(rdb::Image& part) { part.for_each_element(*this); }
  // Nullopt if all fields have expired.
  virtual std::optional<uint64_t> result() const { return content_; }

  void element(std::span<const std::string_view> words, int64_t expiry) override {
    if (expiry != 0 && UnixMillis(Millis(expiry)) <= now_) return;
    const uint64_t before = content_.value_or(1);
    uint64_t digest = order_ == Order::kCounts ? before : static_cast<uint64_t>(expiry);
    for (const std::string_view word : words) digest = chained(digest, word);
    content_ = order_ == Order::kCounts ? digest : before + digest;
  }

 protected:
  std::optional<uint64_t> content_;

 private:
  const Order order_;
  const UnixMillis now_;
};

}  // namespace guccho::types
