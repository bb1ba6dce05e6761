// The definition of Bloom filters.
#include <cstring>

#include "node/types/bloom/codec.h"
#include "node/types/bloom/commands/handlers.h"
#include "node/types/bloom/image.h"
#include "node/types/bloom/page_walk.h"
#include "node/types/definition.h"

namespace guccho::types {
namespace {

// The first BF.LOADCHUNK makes the filter of its header. Later ones bring the pages that have a set bit.
class BloomRecipe final : public Recipe {
 public:
  explicit BloomRecipe(Rebuilder& out) : Recipe(out, "BF.LOADCHUNK") {}

  void begin_walk(const store::Entry& entry) override { send_header(bloom::filter_of(entry).shape()); }
  void add_item(const void* item) override {
    const auto& page = *static_cast<const bloom::WalkedPage*>(item);
    if (!bloom::is_all_zero(page.bytes)) add_page(page.offset, page.bytes);
  }
  void finish() override { send_chunk(); }

  // Only the last part knows the header, so the pages of earlier parts wait in the spill.
  Status add_record(rdb::Record& record, Spill& spill) override {
    const auto& image = static_cast<const bloom::Image&>(*record.image());
    if (!record.last) return spill_pages(image, spill);
    send_header(image.shape());
    if (Status added = add_spilled_pages(spill); !added) return added;
    for (const bloom::Image::Page& page : image.pages()) add_page(page.offset, page.bytes);
    return {};
  }

 private:
  struct SpilledPage {
    uint64_t offset;
    uint64_t size;
  };

  Status spill_pages(const bloom::Image& image, Spill& spill) {
    for (const bloom::Image::Page& page : image.pages()) {
      const SpilledPage head{page.offset, page.bytes.size()};
      Status kept = spill.append({reinterpret_cast<const char*>(&head), sizeof head});
      if (kept) kept = spill.append(page.bytes);
      if (!kept) return kept;
      spilled_bytes_ += sizeof head + head.size;
    }
    return {};
  }

  Status add_spilled_pages(Spill& spill) {
    SpilledPage head{};
    for (uint64_t at = 0; at < spilled_bytes_; at += sizeof head + head.size) {
      Result<std::string> bytes = spill.read(at, sizeof head);
      if (!bytes) return std::unexpected(bytes.error());
      std::memcpy(&head, bytes->data(), sizeof head);
      bytes = spill.read(at + sizeof head, head.size);
      if (!bytes) return std::unexpected(bytes.error());
      add_page(head.offset, *bytes);
    }
    return {};
  }

  void send_header(const bloom::Shape& shape) {
    out_.send({"BF.LOADCHUNK", out_.key(), "1", bloom::encode_header(shape)});
    uint64_t end = 0;
    for (const bloom::LayerShape& layer : shape.layers) layer_ends_.push_back(end += layer.bytes());
  }

  // Neighbouring pages of one layer share a chunk.
  void add_page(uint64_t offset, std::string_view bytes) {
    if (offset != chunk_end_ || chunk_.size() + bytes.size() > bloom::kMaxSentChunk ||
        std::ranges::binary_search(layer_ends_, offset))
      send_chunk();
    chunk_ += bytes;
    chunk_end_ = offset + bytes.size();
  }

  void send_chunk() {
    if (!chunk_.empty()) out_.send({"BF.LOADCHUNK", out_.key(), std::to_string(chunk_end_ + 1), chunk_});
    chunk_.clear();
  }

  std::vector<uint64_t> layer_ends_;
  std::string chunk_;
  uint64_t chunk_end_ = 0;
  uint64_t spilled_bytes_ = 0;
};

class BloomType final : public Definition {
 public:
  store::Type id() const override { return store::Type::kBloom; }
  std::string_view name() const override { return bloom::kModuleType; }
  store::Encoding encoding(const store::Entry& /*entry*/) const override { return store::Encoding::kRaw; }
  std::unique_ptr<store::ValueWalk> walk(uint64_t id, Slot slot, const store::Entry& entry, store::SnapshotSink& sink,
                                         store::SlabAllocator& /*alloc*/) const override {
    return std::make_unique<bloom::PageWalk>(id, slot, entry, sink);
  }
  commands::Families records() const override { return {commands::records::bloom_filters()}; }
  const rdb::Codec& codec() const override { return bloom::codec(); }
  std::unique_ptr<Digest> digest(UnixMillis now) const override {
    return std::make_unique<Digest>(Digest::Order::kCounts, now);
  }
  std::unique_ptr<Recipe> recipe(Rebuilder& out) const override { return std::make_unique<BloomRecipe>(out); }
  Requests sample_requests() const override { return {{"BF.LOADCHUNK", "", "1", ""}}; }
};

}  // namespace

const Definition& bloom_type() {
  static const BloomType type;
  return type;
}

}  // namespace guccho::types
