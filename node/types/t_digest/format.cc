// t-digests in RDB, as the module type TDIS-TYPE:
//
//   compression, min, max; capacity, merged centroids, unmerged centroids, compressions; merged weight, unmerged weight
//   the means of the merged centroids, and then their weights
//
// Redis compresses a digest when it saves it. We only sort the centroids and call them all merged, so that the loaded
// digest goes on exactly as the saved one does.
#include <cmath>

#include "node/types/t_digest/digest.h"

namespace guccho::t_digest {
namespace {

using sketches::Head;

constexpr size_t kBytesPerField = 1 + sizeof(double);

std::string encode(const std::vector<Centroid>& centroids) {
  std::string out;
  for (const Centroid& centroid : centroids) rdb::append_double_field(out, centroid.mean);
  for (const Centroid& centroid : centroids) rdb::append_double_field(out, centroid.weight);
  return out;
}

std::optional<std::vector<Centroid>> decode(std::string_view text, size_t count) {
  if (text.size() != 2 * count * kBytesPerField) return std::nullopt;
  rdb::Input in(text);
  std::vector<Centroid> centroids(count);
  for (Centroid& centroid : centroids) centroid.mean = rdb::read_double_field(in);
  for (Centroid& centroid : centroids) centroid.weight = rdb::read_double_field(in);
  if (!in.whole()) return std::nullopt;
  return centroids;
}

class TDigestFormat final : public sketches::Format {
 public:
  TDigestFormat()
      : Format({.type = store::Type::kTDigest,
                .module_type = "TDIS-TYPE",
                .noun = "t-digest",
                .make_reader = sketches::reader_for<format>}) {}

  Result<Head> read_head(rdb::Input& in, uint64_t /*version*/) const override {
    Shape shape;
    const double compression = rdb::read_double_field(in);
    shape.min = rdb::read_double_field(in);
    shape.max = rdb::read_double_field(in);
    rdb::read_unsigned_field(in);  // The capacity follows from the compression.
    const uint64_t merged = rdb::read_unsigned_field(in);
    rdb::read_unsigned_field(in);  // Unmerged centroids are not saved.
    shape.compressions = rdb::read_unsigned_field(in);
    shape.weight = rdb::read_double_field(in);
    shape.weight += rdb::read_double_field(in);
    if (!(compression >= 1 && compression <= kMaxCompression))
      return damaged("has a compression outside of 1 to 10,000");
    shape.compression = static_cast<uint32_t>(compression);
    if (merged > shape.capacity()) return damaged("has too many centroids");
    shape.centroids = static_cast<uint32_t>(merged);
    return Head::of(shape);
  }

  void append_head(std::string& out, const Head& head) const override {
    const auto shape = head.as<Shape>();
    for (const double field : {static_cast<double>(shape.compression), shape.min, shape.max})
      rdb::append_double_field(out, field);
    for (const uint64_t field : {shape.capacity(), uint64_t{shape.centroids}, uint64_t{0}, shape.compressions})
      rdb::append_unsigned_field(out, field);
    for (const double field : {shape.weight, 0.0}) rdb::append_double_field(out, field);
  }

  std::vector<uint64_t> table_ends(const Head& /*head*/) const override { return {}; }
  uint64_t array_size(const Head& head) const override { return head.as<Shape>().capacity() * sizeof(Centroid); }

  std::string tail(const sketches::Sketch& sketch) const override {
    Digest digest = Digest::copy_of(sketch);
    digest.sort();
    return encode(digest.centroids);
  }

  // Redis saves a lone value only as min and max. After it has loaded such a digest, it has a centroid without weight.
  Status normalize(Head& head, std::string& text) const override {
    const auto saved = head.as<Shape>();
    std::optional<std::vector<Centroid>> centroids = decode(text, saved.centroids);
    if (!centroids) return damaged("has the wrong number of centroids");
    if (centroids->empty() && saved.weight == 1) centroids->push_back({saved.min, 1});
    std::erase_if(*centroids, [](const Centroid& centroid) { return centroid.weight == 0; });
    Digest digest{.shape = {.compression = saved.compression, .compressions = saved.compressions}};
    if (!centroids->empty()) {
      if (!std::isfinite(saved.min) || !std::isfinite(saved.max) || saved.min > saved.max)
        return damaged("has an impossible range");
      digest.shape.min = saved.min;
      digest.shape.max = saved.max;
    }
    for (const Centroid& centroid : *centroids) {
      if (!std::isfinite(centroid.mean) || centroid.weight < 1 || centroid.weight != std::floor(centroid.weight) ||
          centroid.weight > kMaxWeight - digest.shape.weight)
        return damaged("has an impossible centroid");
      digest.centroids.push_back({std::clamp(centroid.mean, saved.min, saved.max) + 0.0, centroid.weight});
      digest.shape.count(digest.centroids.back());
    }
    digest.shape.merged_centroids = digest.shape.centroids;
    digest.shape.merged_weight = digest.shape.weight;
    digest.sort();
    head = Head::of(digest.shape);
    text = encode(digest.centroids);
    return {};
  }

  void load_tail(sketches::Editor& sketch, std::string_view text) const override {
    sketch.write(0, sketches::as_text(decode(text, sketch.sketch().head().as<Shape>().centroids).value()));
  }

  // The centroids of Redis depend on when the digest was read, so only the exact figures can agree.
  std::string compared_text(const Head& head, std::string_view /*text*/) const override {
    const auto shape = head.as<Shape>();
    return std::string(
        sketches::as_text(std::array{static_cast<double>(shape.compression), shape.min, shape.max, shape.weight}));
  }
};

}  // namespace

const sketches::Format& format() {
  static const TDigestFormat instance;
  return instance;
}

}  // namespace guccho::t_digest
