// Reads versions 1 to 4 from RDB. It decodes a long bitmap as its bytes arrive, and keeps only pages with a set bit.
#include "node/rdb/module_fields.h"
#include "node/types/bloom/bitmap.h"
#include "node/types/bloom/codec.h"
#include "node/types/bloom/image.h"

namespace guccho::bloom {
namespace {

class FilterReader final : public rdb::ValueReader {
 public:
  Status read(rdb::Input& in) override {
    if (layer_count_ == 0) return read_head(in);
    if (!is_in_layer_) return read_layer_head(in);
    return long_ && !long_->done() ? read_bits(in) : read_layer_end(in);
  }
  bool done() const override { return layer_count_ != 0 && !is_in_layer_ && shape_.layers.size() == layer_count_; }
  size_t bytes() const override { return pages_.size() * kPageBytes; }
  rdb::Value take() override { return std::make_unique<Image>(shape_, std::exchange(pages_, {}), done()); }

 private:
  static constexpr size_t kPieceBytes = size_t{32} << 10;

  Status read_head(rdb::Input& in) {
    constexpr uint64_t kExpansionOfEarlyVersions = 2;
    const uint64_t version = rdb::version_in_module_id(in.length());
    const uint64_t items = rdb::read_unsigned_field(in);
    const uint64_t layers = rdb::read_unsigned_field(in);
    const uint64_t flags = version >= 2 ? rdb::read_unsigned_field(in) : 0;
    const uint64_t expansion = version >= 4 ? rdb::read_unsigned_field(in) : kExpansionOfEarlyVersions;
    if (!in.whole()) return {};
    if (Status checked = check_rules(flags, expansion, layers); !checked) return checked;
    items_ = items;
    layer_count_ = layers;
    shape_.rules = {static_cast<uint32_t>(flags), static_cast<uint32_t>(expansion)};
    return {};
  }

  Status read_layer_head(rdb::Input& in) {
    LayerShape layer;
    layer.capacity = rdb::read_unsigned_field(in);
    layer.error_rate = rdb::read_double_field(in);
    layer.hashes = static_cast<uint32_t>(std::min<uint64_t>(rdb::read_unsigned_field(in), UINT32_MAX));
    layer.bits_per_item = rdb::read_double_field(in);
    layer.bits = rdb::read_unsigned_field(in);
    layer.exponent = static_cast<uint8_t>(std::min<uint64_t>(rdb::read_unsigned_field(in), UINT8_MAX));
    layer.fill_in_bits();
    const std::string short_bitmap = rdb::begin_string_field(in, kPieceBytes, long_);
    if (!in.whole()) return {};
    if (Status checked = check_layer(layer, shape_); !checked) return checked;
    if ((long_ ? long_->size() : short_bitmap.size()) != layer.bytes())
      return fail("a Bloom filter whose bytes and bits disagree");
    shape_.layers.push_back(layer);
    is_in_layer_ = true;
    undivided_ = short_bitmap;
    return {};
  }

  Status read_bits(rdb::Input& in) {
    if (!rdb::continue_string_field(in, kPieceBytes, *long_, undivided_))
      return fail("the compressed bits of a Bloom filter are damaged");
    divide_into_pages(undivided_.size() / kPageBytes * kPageBytes);
    return {};
  }

  Status read_layer_end(rdb::Input& in) {
    const bool is_last = shape_.layers.size() == layer_count_;
    LayerShape& layer = shape_.layers.back();
    layer.items = rdb::read_unsigned_field(in);
    if (is_last) rdb::expect_tag(in, rdb::ModuleTag::kEnd);
    if (!in.whole()) return {};
    divide_into_pages(undivided_.size());
    is_in_layer_ = false;
    if (Status checked = check_layer(layer, {}); !checked) return checked;
    return !is_last || shape_.items() == items_ ? Status() : fail("a Bloom filter whose counts disagree");
  }

  void divide_into_pages(size_t count) {
    const std::string_view bytes = std::string_view(undivided_).substr(0, count);
    for (size_t at = 0; at < count; at += kPageBytes) {
      const std::string_view page = bytes.substr(at, kPageBytes);
      if (!is_all_zero(page)) pages_.push_back({offset_ + at, std::string(page)});
    }
    offset_ += count;
    undivided_.erase(0, count);
  }

  uint64_t items_ = 0;
  uint64_t layer_count_ = 0;
  Shape shape_;
  bool is_in_layer_ = false;
  std::optional<rdb::LongString> long_;
  std::string undivided_;
  uint64_t offset_ = 0;  // of undivided_, through the bitmaps of all layers
  std::vector<Image::Page> pages_;
};

}  // namespace

std::unique_ptr<rdb::ValueReader> make_reader(rdb::ValueType /*type*/) {
  return std::make_unique<FilterReader>();
}

}  // namespace guccho::bloom
