// Cuckoo filters, count-min sketches, Top-K lists and t-digests. Each accepted value must be usable, and must survive a
// DUMP unchanged.
#include <cmath>

#include "node/types/count_min/counters.h"
#include "node/types/cuckoo/filter.h"
#include "node/types/t_digest/estimates.h"
#include "node/types/top_k/buckets.h"
#include "tests/fuzz/scratch_key.h"

namespace guccho::fuzz {
namespace {

using sketches::Editor;
using sketches::Head;

constexpr std::array<std::string_view, 6> kSketchItems = {"", "one", "one", "one", "a longer item", "another"};

struct SketchKind {
  const sketches::Format& format;
  void (*use)(Editor& sketch);
  std::vector<Head> samples;
};

void use_cuckoo(Editor& filter) {
  std::vector<cuckoo::Item> taken;
  for (const std::string_view bytes : kSketchItems) {
    const auto item = cuckoo::Item::of(bytes);
    if (cuckoo::add(filter, item)) {
      taken.push_back(item);
    } else if (cuckoo::size_after_growth(filter.sketch()).value_or(UINT64_MAX) < 1 << 20) {
      cuckoo::grow(filter);
    }
  }
  if (taken.empty()) return;
  cuckoo::remove(filter, taken.back());
  taken.pop_back();
  cuckoo::compact(filter);
  for (const cuckoo::Item item : taken) require(cuckoo::contains(filter.sketch(), item));
}

void use_count_min(Editor& sketch) {
  for (const std::string_view item : kSketchItems)
    require(count_min::increase(sketch, item, 3) >= 3 && count_min::estimate(sketch.sketch(), item) >= 3);
  const std::array<count_min::Source, 1> twice = {{{&sketch.sketch(), 2}}};
  if (count_min::can_merge(twice)) count_min::merge(sketch, twice);
}

void use_top_k(Editor& list) {
  for (const std::string_view name : kSketchItems) {
    const top_k::Item item(name);
    const uint32_t count = top_k::increase(list, item, 20);
    const bool enters = count >= top_k::Heap(list.sketch()).at(0).count;
    top_k::offer(list, item, count);
    require(!enters || top_k::Heap(list.sketch()).find(item));
  }
}

void use_t_digest(Editor& digest) {
  for (const double value : {DBL_MAX, -DBL_MAX, 0.5, 3.0, 3.0}) {
    if (digest.sketch().head().as<t_digest::Shape>().weight < t_digest::kMaxWeight) t_digest::add(digest, value);
  }
  const t_digest::Estimates estimates(digest.sketch());
  for (const double share : {0.1, 0.5, 0.9}) {
    const double value = estimates.value_at(share * estimates.weight());
    require(value >= estimates.min() && value <= estimates.max());
    require(estimates.position_of(value / 2) >= 0 && estimates.position_of(value / 2) <= estimates.weight());
  }
  require(!std::isnan(estimates.mean_between(0, estimates.weight())));
}

SketchKind cuckoo_kind() {
  const auto head = [](const cuckoo::Settings& settings) { return Head::of(cuckoo::Shape::of(settings)); };
  return {cuckoo::format(), use_cuckoo, {head({2, 1, 5, 2}), head({12, 3, 20, 0}), head({40000, 2, 20, 1})}};
}
SketchKind count_min_kind() {
  return {count_min::format(), use_count_min, {Head::of(count_min::Shape{5, 2}), Head::of(count_min::Shape{9000, 1})}};
}
SketchKind top_k_kind() {
  return {top_k::format(), use_top_k, {Head::of(top_k::Shape{2, 3, 1, 0.9}), Head::of(top_k::Shape{7, 4500, 1, 1})}};
}
SketchKind t_digest_kind() {
  return {t_digest::format(), use_t_digest, {Head::of(t_digest::Shape{1}), Head::of(t_digest::Shape{100})}};
}

// Larger values only slow the search down.
bool is_quick(const SketchKind& kind, const Head& head) {
  return kind.format.array_size(head) <= 256 << 10;
}

void use_sketch(const SketchKind& kind, const ScratchKey& scratch) {
  Editor editor(ScratchKey::keyspace(), scratch.key, scratch.entry());
  kind.use(editor);
  scratch.require_same_after_dump();
}

bool sketch_value(const SketchKind& kind, std::string_view input) {
  const ScratchKey scratch;
  if (!scratch.load_fields(kind.format.names.module_type, input)) return false;
  if (is_quick(kind, sketches::sketch_of(scratch.entry()).head())) use_sketch(kind, scratch);
  return true;
}

std::vector<std::string> sketch_value_seeds(const SketchKind& kind) {
  std::vector<std::string> seeds;
  for (const Head& head : kind.samples) {
    const ScratchKey scratch;
    kind.format.create(ScratchKey::keyspace(), scratch.key, head);
    use_sketch(kind, scratch);
    seeds.push_back(scratch.fields());
  }
  return seeds;
}

std::array<SketchKind, 3> kinds_with_chunks() {
  return {cuckoo_kind(), count_min_kind(), top_k_kind()};
}

}  // namespace

bool count_min_value(std::string_view input) {
  return sketch_value(count_min_kind(), input);
}
std::vector<std::string> count_min_value_seeds() {
  return sketch_value_seeds(count_min_kind());
}

bool cuckoo_value(std::string_view input) {
  return sketch_value(cuckoo_kind(), input);
}
std::vector<std::string> cuckoo_value_seeds() {
  return sketch_value_seeds(cuckoo_kind());
}

bool t_digest_value(std::string_view input) {
  return sketch_value(t_digest_kind(), input);
}
std::vector<std::string> t_digest_value_seeds() {
  return sketch_value_seeds(t_digest_kind());
}

bool top_k_value(std::string_view input) {
  return sketch_value(top_k_kind(), input);
}
std::vector<std::string> top_k_value_seeds() {
  return sketch_value_seeds(top_k_kind());
}

// The input is the type and the size of a header in one byte each, and the header. The rest serves as the first bytes
// of the tables, and as the tail.
bool sketch_chunks(std::string_view input) {
  rdb::Input in(input);
  const auto kinds = kinds_with_chunks();
  const SketchKind& kind = kinds[in.u8() % kinds.size()];
  Result<Head> head = kind.format.decode_header(in.take(in.u8()));
  if (!head || !is_quick(kind, *head)) return false;
  const ScratchKey scratch;
  Editor editor(ScratchKey::keyspace(), scratch.key, *kind.format.create(ScratchKey::keyspace(), scratch.key, *head));
  std::string rest(input.substr(in.position()));
  editor.write(0, rest.substr(0, kind.format.table_ends(*head).back()));
  if (kind.format.normalize(*head, rest)) kind.format.load_tail(editor, rest);
  use_sketch(kind, scratch);
  return true;
}

std::vector<std::string> sketch_chunks_seeds() {
  std::vector<std::string> seeds;
  for (const SketchKind& kind : kinds_with_chunks()) {
    const ScratchKey scratch;
    kind.format.create(ScratchKey::keyspace(), scratch.key, kind.samples.front());
    use_sketch(kind, scratch);
    const sketches::Sketch& sketch = sketches::sketch_of(scratch.entry());
    const std::string header = kind.format.encode_header(sketch.head());
    seeds.push_back(std::string{static_cast<char>(seeds.size()), static_cast<char>(header.size())} + header +
                    kind.format.tail(sketch));
  }
  return seeds;
}

}  // namespace guccho::fuzz
