// A sketch, or a part of a big one, as it was read from RDB.
#pragma once

#include "node/rdb/image.h"
#include "node/types/sketches/format.h"

namespace guccho::sketches {

// A restore or a slot move sends at most so many bytes of the tables with one command.
inline constexpr size_t kMaxSentChunk = size_t{64} << 10;

class Image final : public rdb::Image {
 public:
  struct Page {
    uint64_t offset;
    std::string bytes;
  };
  struct Content {
    Head head;
    std::vector<Page> pages;          // of the tables, without those that have only zeros
    std::optional<std::string> tail;  // in the last part
  };

  Image(const Format& format, Content content)
      : rdb::Image(format.names.type), format_(format), content_(std::move(content)) {}

  const Content& content() const { return content_; }

  bool empty() const override { return false; }
  rdb::Sizes sizes() const override;
  void for_each_element(rdb::ElementSink& sink) const override;
  Result<store::Entry*> load(const rdb::Destination& to) override;
  std::optional<uint64_t> estimate_part(const rdb::Record& record) const override;

 private:
  const Format& format_;
  Content content_;
};

}  // namespace guccho::sketches
