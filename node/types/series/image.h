// A series, or a part of a big one, as it was read from RDB. Each part has the head.
#pragma once

#include <memory>

#include "node/rdb/image.h"
#include "node/types/series/head.h"

namespace guccho::series {

struct SavedHead {
  std::string key;  // the links hold only at this key
  Head head;
  Time last_time = 0;
};

class Image final : public rdb::Image {
 public:
  Image(std::shared_ptr<const SavedHead> saved, std::vector<std::string> chunks, bool is_last)
      : rdb::Image(store::Type::kSeries), saved_(std::move(saved)), chunks_(std::move(chunks)), is_last_(is_last) {}

  const SavedHead& saved() const { return *saved_; }
  // Calls visit(Run) in the order of the times.
  template <class Visit>
  void for_each_run(const Visit& visit) const {
    RunBuffer buffer;
    for (const std::string& chunk : chunks_) visit(unpack(chunk, buffer));
  }

  bool empty() const override { return false; }
  rdb::Sizes sizes() const override;
  void for_each_element(rdb::ElementSink& sink) const override;
  Result<store::Entry*> load(const rdb::Destination& to) override;

 private:
  std::shared_ptr<const SavedHead> saved_;
  std::vector<std::string> chunks_;  // packed
  bool is_last_;
};

}  // namespace guccho::series
