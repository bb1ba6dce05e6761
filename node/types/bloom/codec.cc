// Writes version 4, page by page.
//
// A bitmap that lacks many pages is written as a sparse string.
#include "node/types/bloom/codec.h"

#include "node/rdb/module_fields.h"
#include "node/rdb/sparse_string.h"
#include "node/types/bloom/page_walk.h"

namespace guccho::bloom {
namespace {

constexpr uint64_t kWrittenVersion = 4;

uint64_t packed_layer_size(const LayerOutline& layer) {
  using rdb::sparse::packed_size;
  const size_t last_size = size_of_page(layer.shape.bytes(), layer.has_page.size() - 1);
  const uint64_t missing = (layer.missing_bytes - (layer.has_page.back() ? 0 : last_size)) / kPageBytes;
  const uint64_t existing = layer.has_page.size() - 1 - missing;
  return missing * packed_size(kPageBytes, false) + existing * packed_size(kPageBytes, true) +
         packed_size(last_size, layer.has_page.back());
}

bool is_sparse(const LayerOutline& layer) {
  return layer.missing_bytes > layer.shape.bytes() / 8;
}

void append_up_to_bits(std::string& out, const LayerOutline& layer) {
  const LayerShape& shape = layer.shape;
  rdb::append_unsigned_field(out, shape.capacity);
  rdb::append_double_field(out, shape.error_rate);
  rdb::append_unsigned_field(out, shape.hashes);
  rdb::append_double_field(out, shape.bits_per_item);
  rdb::append_unsigned_field(out, shape.bits);
  rdb::append_unsigned_field(out, shape.exponent);
  rdb::append_tag(out, rdb::ModuleTag::kString);
  if (is_sparse(layer)) rdb::sparse::append_head(out, packed_layer_size(layer));
  rdb::append_length(out, shape.bytes());
}

void append_page(std::string& out, const LayerOutline& layer, uint64_t index, std::string_view bytes) {
  if (index == 0) append_up_to_bits(out, layer);
  const size_t size = size_of_page(layer.shape.bytes(), index);
  if (is_sparse(layer)) {
    bytes.empty() ? rdb::sparse::append_zeros(out, size) : rdb::sparse::append_literals(out, bytes);
  } else {
    out.append(bytes).append(size - bytes.size(), '\0');
  }
  if (index + 1 == layer.has_page.size()) rdb::append_unsigned_field(out, layer.shape.items);
}

class FilterCodec final : public rdb::Codec {
 public:
  std::span<const rdb::TypeInfo> forms() const override {
    constexpr auto form = [](uint64_t version) {
      return rdb::module_form(rdb::module_id(kModuleType, version), store::Type::kBloom, "Bloom filter", make_reader);
    };
    static constexpr std::array kForms = {form(1), form(2), form(3), form(kWrittenVersion)};
    return kForms;
  }

  Result<rdb::Value> decode(const rdb::TypeInfo& /*form*/, rdb::ValueParts& /*parts*/) const override {
    return fail("Bloom filters have their own reader");
  }

  void save(std::string& out, const store::Entry& entry, const rdb::WriteOptions& options) const override {
    const rdb::ValueForm form = save_head(out, entry, options);
    for (const Layer& layer : filter_of(entry).layers()) {
      const LayerOutline outline(layer);
      for (uint64_t i = 0; i < layer.bitmap.pages(); ++i) append_page(out, outline, i, layer.bitmap.page(i));
    }
    out += form.tail;
  }

  rdb::ValueForm save_head(std::string& out, const store::Entry& entry,
                           const rdb::WriteOptions& options) const override {
    const Shape shape = filter_of(entry).shape();
    rdb::append_type_and_key(out, rdb::ValueType::kModule, entry, options.compress);
    rdb::append_length(out, rdb::module_id(kModuleType, kWrittenVersion));
    rdb::append_unsigned_field(out, shape.items());
    rdb::append_unsigned_field(out, shape.layers.size());
    rdb::append_unsigned_field(out, shape.rules.flags);
    rdb::append_unsigned_field(out, shape.rules.expansion);
    return rdb::form_of_module();
  }

  void save_items(std::string& out, const rdb::ValueForm& /*form*/, store::WalkedItems items,
                  const rdb::WriteOptions& /*options*/) const override {
    for (const void* item : items) {
      const auto& page = *static_cast<const WalkedPage*>(item);
      append_page(out, page.layer, page.index, page.bytes);
    }
  }
};

}  // namespace

const rdb::Codec& codec() {
  static const FilterCodec codec;
  return codec;
}

}  // namespace guccho::bloom
