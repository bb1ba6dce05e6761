// The definition that the four types of sketch share.
#pragma once

#include "node/types/definition.h"
#include "node/types/sketches/format.h"

namespace guccho::sketches {

class SketchType final : public types::Definition {
 public:
  SketchType(const Format& format, std::span<const commands::CommandSpec> records)
      : format_(format), codec_(make_codec(format)), records_(records) {}

  store::Type id() const override { return format_.names.type; }
  std::string_view name() const override { return format_.names.module_type; }
  store::Encoding encoding(const store::Entry& /*entry*/) const override { return store::Encoding::kRaw; }
  std::unique_ptr<store::ValueWalk> walk(uint64_t id, Slot slot, const store::Entry& entry, store::SnapshotSink& sink,
                                         store::SlabAllocator& alloc) const override;
  commands::Families records() const override { return {records_}; }
  const rdb::Codec& codec() const override { return *codec_; }
  std::unique_ptr<types::Digest> digest(UnixMillis now) const override {
    return std::make_unique<types::Digest>(types::Digest::Order::kCounts, now);
  }
  std::unique_ptr<types::Recipe> recipe(types::Rebuilder& out) const override;
  Requests sample_requests() const override;

 private:
  const Format& format_;
  const std::unique_ptr<rdb::Codec> codec_;
  const std::span<const commands::CommandSpec> records_;
};

}  // namespace guccho::sketches
