// Top-K lists in RDB, as the module type TopK-TYPE:
//
//   k, width, depth, decay; the buckets as a string; the heap as a string; k names, each with a NUL at its end
//
// Redis saves the address of each name, and ignores it when it loads. We keep the seed in the first such field.
#include "node/types/top_k/heap.h"

namespace guccho::top_k {
namespace {

using sketches::Head;

struct SavedEntry {
  uint32_t fingerprint = 0;
  uint32_t name_size = 0;
  uint64_t address = 0;
  uint32_t count = 0;
  uint32_t padding = 0;
};

struct Tail {
  uint64_t seed = 0;
  std::vector<HeapEntry> entries;
  std::string names;  // in the order of the entries
};

std::string encode(const Tail& tail) {
  std::vector<SavedEntry> saved;
  for (const HeapEntry& entry : tail.entries)
    saved.push_back({.fingerprint = entry.fingerprint, .name_size = entry.name_size, .count = entry.count});
  saved.front().address = tail.seed;
  std::string out;
  sketches::append_plain_string_field(out, sketches::as_text(saved));
  size_t at = 0;
  for (const HeapEntry& entry : tail.entries) {
    sketches::append_plain_string_field(out, tail.names.substr(at, entry.name_size) + '\0');
    at += entry.name_size;
  }
  return out;
}

// Redis cuts a name at its first NUL, so a name may be shorter than its entry says.
std::optional<Tail> decode(std::string_view text, uint64_t k) {
  rdb::Input in(text);
  const std::string_view heap = sketches::read_plain_string_field(in);
  if (heap.size() != k * sizeof(SavedEntry)) return std::nullopt;
  Tail tail;
  for (uint64_t i = 0; i < k; ++i) {
    SavedEntry saved;
    std::memcpy(static_cast<void*>(&saved), &heap[i * sizeof saved], sizeof saved);
    if (i == 0) tail.seed = saved.address;
    const std::string_view name = sketches::read_plain_string_field(in);
    if (!name.ends_with('\0') || name.size() - 1 > saved.name_size ||
        tail.names.size() + name.size() - 1 > kMaxNameBytes)
      return std::nullopt;
    tail.names += name.substr(0, name.size() - 1);
    tail.entries.push_back(
        {.fingerprint = saved.fingerprint, .count = saved.count, .name_size = static_cast<uint32_t>(name.size() - 1)});
  }
  if (in.position() != text.size()) return std::nullopt;
  return tail;
}

class TopKFormat final : public sketches::Format {
 public:
  TopKFormat()
      : Format({.type = store::Type::kTopK,
                .module_type = "TopK-TYPE",
                .noun = "Top-K list",
                .chunk_command = "TOPK.LOADCHUNK",
                .make_reader = sketches::reader_for<format>}) {}

  Result<Head> read_head(rdb::Input& in, uint64_t /*version*/) const override {
    Shape shape;
    for (uint64_t* field : {&shape.k, &shape.width, &shape.depth}) *field = rdb::read_unsigned_field(in);
    shape.decay = rdb::read_double_field(in);
    if (!shape.is_valid()) return damaged("has impossible dimensions, or is too large");
    return Head::of(shape);
  }

  void append_head(std::string& out, const Head& head) const override {
    const auto shape = head.as<Shape>();
    for (const uint64_t field : {shape.k, shape.width, shape.depth}) rdb::append_unsigned_field(out, field);
    rdb::append_double_field(out, shape.decay);
  }

  std::vector<uint64_t> table_ends(const Head& head) const override { return {head.as<Shape>().buckets_end()}; }
  uint64_t array_size(const Head& head) const override { return head.as<Shape>().names_begin(); }

  std::string tail(const sketches::Sketch& list) const override {
    const Heap heap(list);
    std::vector<HeapEntry> entries = heap.entries();
    std::string all_names = heap.names_of(entries);
    return encode({list.head().as<Shape>().seed, std::move(entries), std::move(all_names)});
  }

  Status normalize(Head& head, std::string& text) const override {
    const std::optional<Tail> decoded = decode(text, head.as<Shape>().k);
    if (!decoded) return damaged("has a damaged heap, or names that are too long");
    text = encode(*decoded);
    return {};
  }

  void load_tail(sketches::Editor& list, std::string_view text) const override {
    auto shape = list.sketch().head().as<Shape>();
    Tail decoded = decode(text, shape.k).value();
    shape.seed = decoded.seed;
    list.set_shape(shape);
    write_heap(list, decoded.entries, decoded.names);
  }

  // Redis has no seed.
  std::string compared_text(const Head& head, std::string_view text) const override {
    Tail decoded = decode(text, head.as<Shape>().k).value();
    decoded.seed = 0;
    return encode_header(head) + encode(decoded);
  }
};

}  // namespace

const sketches::Format& format() {
  static const TopKFormat instance;
  return instance;
}

}  // namespace guccho::top_k
