// The limits of a cuckoo filter, and its form in RDB as the module type MBbloomCF:
//
//   tables, buckets, items; from version 4 on also deletes, bucket size, iterations, expansion
//   for each table: its buckets (from version 4 on), its slots as a string
//
// The header of CF.SCANDUMP is little-endian: items, buckets, deletes, tables (u64); bucket size, iterations,
// expansion (u16).
#include "node/types/cuckoo/shape.h"

#include <bit>

namespace guccho::cuckoo {
namespace {

using sketches::Head;

class CuckooFormat final : public sketches::Format {
 public:
  CuckooFormat()
      : Format({.type = store::Type::kCuckoo,
                .module_type = "MBbloomCF",
                .noun = "cuckoo filter",
                .chunk_command = "CF.LOADCHUNK",
                .version = kVersionWithSettings,
                .make_reader = sketches::reader_for<format>}) {}

  Result<Head> read_head(rdb::Input& in, uint64_t version) const override {
    Shape shape{.bucket_size = 2, .iterations = 20, .expansion = 1};  // the only settings of earlier versions
    for (uint64_t* field : {&shape.tables, &shape.buckets, &shape.items}) *field = rdb::read_unsigned_field(in);
    if (version < kVersionWithSettings) return checked(shape);
    for (uint64_t* field : {&shape.deletes, &shape.bucket_size, &shape.iterations, &shape.expansion})
      *field = rdb::read_unsigned_field(in);
    return checked(shape);
  }

  void append_head(std::string& out, const Head& head) const override {
    const auto shape = head.as<Shape>();
    for (const uint64_t field : {shape.tables, shape.buckets, shape.items, shape.deletes, shape.bucket_size,
                                 shape.iterations, shape.expansion})
      rdb::append_unsigned_field(out, field);
  }

  std::string encode_header(const Head& head) const override {
    const auto shape = head.as<Shape>();
    std::string header;
    for (const uint64_t field : {shape.items, shape.buckets, shape.deletes, shape.tables})
      rdb::append_little_endian(header, field);
    for (const uint64_t field : {shape.bucket_size, shape.iterations, shape.expansion})
      rdb::append_little_endian(header, static_cast<uint16_t>(field));
    return header;
  }

  Result<Head> decode_header(std::string_view header) const override {
    if (header.size() != kHeaderBytes) return damaged("has a damaged header");
    rdb::Input in(header);
    Shape shape;
    for (uint64_t* field : {&shape.items, &shape.buckets, &shape.deletes, &shape.tables})
      *field = in.little_endian(sizeof(uint64_t));
    for (uint64_t* field : {&shape.bucket_size, &shape.iterations, &shape.expansion})
      *field = in.little_endian(sizeof(uint16_t));
    return checked(shape);
  }

  std::vector<uint64_t> table_ends(const Head& head) const override {
    const auto shape = head.as<Shape>();
    std::vector<uint64_t> ends;
    for (uint64_t end = 0, size = shape.buckets * shape.bucket_size; ends.size() < shape.tables;
         size *= shape.expansion)
      ends.push_back(end += size);
    return ends;
  }

  std::optional<uint64_t> table_label(const Head& head, uint64_t size, uint64_t version) const override {
    return version >= kVersionWithSettings ? std::optional(size / head.as<Shape>().bucket_size) : std::nullopt;
  }

 private:
  static constexpr uint64_t kVersionWithSettings = 4;

  Result<Head> checked(const Shape& shape) const {
    if (!shape.bytes()) return damaged("has impossible dimensions, or is too large");
    return Head::of(shape);
  }
};

}  // namespace

Shape Shape::of(const Settings& settings) {
  return {.buckets = std::bit_ceil(static_cast<uint64_t>(settings.capacity / settings.bucket_size)),
          .bucket_size = static_cast<uint64_t>(settings.bucket_size),
          .iterations = static_cast<uint64_t>(settings.iterations),
          .expansion = settings.expansion == 0 ? 0 : std::bit_ceil(static_cast<uint64_t>(settings.expansion))};
}

std::optional<uint64_t> Shape::bytes() const {
  if (!std::has_single_bit(buckets) || buckets > sketches::kMaxTableBytes || tables == 0 || tables > kMaxTables ||
      bucket_size == 0 || bucket_size > kMaxBucketSize || iterations > kMaxIterations || expansion > kMaxExpansion ||
      (expansion == 0 ? tables > 1 : !std::has_single_bit(expansion)))
    return std::nullopt;
  uint64_t total = 0;
  for (uint64_t i = 0, size = buckets * bucket_size; i < tables; ++i, size *= expansion) {
    total += size;
    if (size > sketches::kMaxTableBytes || total > kMaxFilterBytes) return std::nullopt;
  }
  return total;
}

const sketches::Format& format() {
  static const CuckooFormat instance;
  return instance;
}

}  // namespace guccho::cuckoo
