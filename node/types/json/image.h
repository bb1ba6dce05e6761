// A document, or a part of one, as it was read from RDB.
#pragma once

#include "node/rdb/image.h"
#include "node/types/json/fragment.h"

namespace guccho::json {

class Image final : public rdb::Image {
 public:
  explicit Image(std::vector<Fragment> fragments) : rdb::Image(store::Type::kJson), fragments_(std::move(fragments)) {}

  std::span<const Fragment> fragments() const { return fragments_; }

  bool empty() const override { return fragments_.empty(); }
  rdb::Sizes sizes() const override;
  // The index of a big object can be larger than its members.
  uint64_t most_stored() const override { return 3 * sizes().least_stored; }
  // Gives each value as a checksum of its path, and its packed bytes or the name of its kind. The set of these does not
  // depend on the cuts or on the order of members.
  void for_each_element(rdb::ElementSink& sink) const override;
  Result<store::Entry*> load(const rdb::Destination& to) override;
  std::optional<uint64_t> estimate_part(const rdb::Record& record) const override;

 private:
  const std::vector<Fragment> fragments_;
};

}  // namespace guccho::json
