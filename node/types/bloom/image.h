// A filter, or a part of a big one, as it was read from RDB.
#pragma once

#include <string>
#include <vector>

#include "node/rdb/image.h"
#include "node/types/bloom/shape.h"

namespace guccho::bloom {

// A restore or a slot move sends at most so many bytes with one BF.LOADCHUNK.
inline constexpr size_t kMaxSentChunk = size_t{64} << 10;

class Image final : public rdb::Image {
 public:
  struct Page {
    uint64_t offset;  // through the bitmaps of all layers
    std::string bytes;
  };

  Image(Shape shape, std::vector<Page> pages, bool is_last)
      : rdb::Image(store::Type::kBloom), shape_(std::move(shape)), pages_(std::move(pages)), is_last_(is_last) {}

  // In RDB a layer's shape lies around its bits. So only the last part knows the whole shape.
  const Shape& shape() const { return shape_; }
  // Pages without a set bit are left out.
  const std::vector<Page>& pages() const { return pages_; }

  bool empty() const override { return false; }
  rdb::Sizes sizes() const override;
  void for_each_element(rdb::ElementSink& sink) const override;
  Result<store::Entry*> load(const rdb::Destination& to) override;
  std::optional<uint64_t> estimate_part(const rdb::Record& record) const override;

 private:
  Shape shape_;
  std::vector<Page> pages_;
  bool is_last_;
};

}  // namespace guccho::bloom
