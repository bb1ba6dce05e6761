// Writes a sketch to RDB page by page. If it lacks many pages, its tables become sparse strings.
#include "node/rdb/sparse_string.h"
#include "node/types/sketches/format.h"
#include "node/types/sketches/walk.h"

namespace guccho::sketches {
namespace {

class SketchCodec final : public rdb::Codec {
 public:
  explicit SketchCodec(const Format& format) : format_(format) {
    const Format::Names& names = format.names;
    for (uint64_t version = 0; version <= names.version; ++version) {
      forms_.push_back(
          rdb::module_form(rdb::module_id(names.module_type, version), names.type, names.noun, names.make_reader));
    }
  }

  std::span<const rdb::TypeInfo> forms() const override { return forms_; }
  Result<rdb::Value> decode(const rdb::TypeInfo& /*form*/, rdb::ValueParts& /*parts*/) const override {
    return fail("sketches have their own reader");
  }

  void save(std::string& out, const store::Entry& entry, const rdb::WriteOptions& options) const override {
    const rdb::ValueForm form = save_head(out, entry, options);
    const Sketch& sketch = sketch_of(entry);
    const Outline outline(format_, sketch);
    for (uint64_t i = 0; i < outline.has_page.size(); ++i)
      append_page(out, {outline, i, outline.cut(i, sketch.page(i))});
    out += form.tail;
  }

  rdb::ValueForm save_head(std::string& out, const store::Entry& entry,
                           const rdb::WriteOptions& options) const override {
    rdb::append_type_and_key(out, rdb::ValueType::kModule, entry, options.compress);
    rdb::append_length(out, format_.module_id());
    format_.append_head(out, sketch_of(entry).head());
    return {.tail = format_.tail(sketch_of(entry)) + rdb::form_of_module().tail};
  }

  void save_items(std::string& out, const rdb::ValueForm& /*form*/, store::WalkedItems items,
                  const rdb::WriteOptions& /*options*/) const override {
    for (const void* item : items) append_page(out, *static_cast<const WalkedPage*>(item));
  }

 private:
  static uint64_t packed_size(const Outline& outline, uint64_t begin, uint64_t end) {
    static const uint64_t of_missing_page = rdb::sparse::packed_size(kPageBytes, false);
    uint64_t size = 0;
    for (uint64_t length = 0; begin < end; begin += length) {
      length = std::min(end - begin, kPageBytes - begin % kPageBytes);
      const bool exists = outline.has_page[begin / kPageBytes];
      size += !exists && length == kPageBytes ? of_missing_page : rdb::sparse::packed_size(length, exists);
    }
    return size;
  }

  void begin_table(std::string& out, const Outline& outline, uint64_t begin, uint64_t end) const {
    if (const auto label = format_.table_label(outline.head, end - begin, format_.names.version))
      rdb::append_unsigned_field(out, *label);
    rdb::append_tag(out, rdb::ModuleTag::kString);
    if (outline.is_sparse) rdb::sparse::append_head(out, packed_size(outline, begin, end));
    rdb::append_length(out, end - begin);
  }

  // A page may hold parts of several tables.
  void append_page(std::string& out, const WalkedPage& page) const {
    const std::vector<uint64_t>& ends = page.outline.table_ends;
    const uint64_t page_end = page.index * kPageBytes + size_of_page(ends.back(), page.index);
    for (uint64_t at = page.index * kPageBytes, length = 0; at < page_end; at += length) {
      const auto end = std::ranges::upper_bound(ends, at);
      if (at == (end == ends.begin() ? 0 : end[-1])) begin_table(out, page.outline, at, *end);
      length = std::min(*end, page_end) - at;
      const std::string_view bytes = page.bytes.empty() ? "" : page.bytes.substr(at % kPageBytes, length);
      if (page.outline.is_sparse) {
        bytes.empty() ? rdb::sparse::append_zeros(out, length) : rdb::sparse::append_literals(out, bytes);
      } else {
        out.append(bytes).append(length - bytes.size(), '\0');
      }
    }
  }

  const Format& format_;
  std::vector<rdb::TypeInfo> forms_;
};

}  // namespace

std::string Format::encode_header(const Head& head) const {
  std::string header;
  append_head(header, head);
  return header;
}

Result<Head> Format::decode_header(std::string_view header) const {
  rdb::Input in(header);
  Result<Head> head = read_head(in, names.version);
  return in.whole() && in.position() == header.size() ? head : damaged("has a damaged header");
}

std::unique_ptr<rdb::Codec> make_codec(const Format& format) {
  return std::make_unique<SketchCodec>(format);
}

}  // namespace guccho::sketches
