// Count-min sketches in RDB, as the module type CMSk-TYPE: width, depth, total, and a string with the counters.
#include "node/types/count_min/counters.h"

namespace guccho::count_min {
namespace {

using sketches::Head;

class CountMinFormat final : public sketches::Format {
 public:
  CountMinFormat()
      : Format({.type = store::Type::kCountMin,
                .module_type = "CMSk-TYPE",
                .noun = "count-min sketch",
                .chunk_command = "CMS.LOADCHUNK",
                .make_reader = sketches::reader_for<format>}) {}

  Result<Head> read_head(rdb::Input& in, uint64_t /*version*/) const override {
    Shape shape;
    for (uint64_t* field : {&shape.width, &shape.depth, &shape.total}) *field = rdb::read_unsigned_field(in);
    shape.total = std::min<uint64_t>(shape.total, INT64_MAX);
    if (!shape.is_valid()) return damaged("has impossible dimensions, or is too large");
    return Head::of(shape);
  }

  void append_head(std::string& out, const Head& head) const override {
    const auto shape = head.as<Shape>();
    for (const uint64_t field : {shape.width, shape.depth, shape.total}) rdb::append_unsigned_field(out, field);
  }

  std::vector<uint64_t> table_ends(const Head& head) const override {
    const auto shape = head.as<Shape>();
    return {shape.width * shape.depth * sizeof(uint32_t)};
  }
};

}  // namespace

const sketches::Format& format() {
  static const CountMinFormat instance;
  return instance;
}

}  // namespace guccho::count_min
