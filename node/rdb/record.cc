// The sizes of a record.
#include "node/rdb/record.h"

#include "node/store/entry.h"

namespace guccho::rdb {
namespace {

// Calls `visit` with each string of a value and with the bytes of the element that holds the string.
template <class Visit>
struct EachString {
  Visit visit;

  void operator()(const std::string& string) const { visit(string, sizeof(std::string)); }
  void operator()(const StringPart& part) const { (*this)(part.bytes); }
  void operator()(const PackedHash& packed) const { (*this)(packed.listpack); }
  void operator()(const PackedSet& packed) const { (*this)(packed.listpack); }
  void operator()(const PackedZset& packed) const { (*this)(packed.listpack); }
  void operator()(const IntegerSet& integers) const { (*this)(integers.intset); }
  void operator()(const ListNode& node) const { visit(node.bytes, sizeof node); }
  void operator()(const ScoredList::value_type& scored) const { visit(scored.first, sizeof scored); }
  void operator()(const FieldList::value_type& pair) const {
    visit(pair.first, sizeof pair);
    visit(pair.second, 0);
  }
  void operator()(const TimedField& timed) const {
    visit(timed.field, sizeof timed);
    visit(timed.value, 0);
  }
  void operator()(const store::StreamImage& stream) const {
    for (const auto& block : stream.blocks) visit(block.listpack, sizeof block);
    for (const auto& group : stream.groups) {
      visit(group.name, sizeof group + group.pending.size() * sizeof(store::StreamImage::Pending));
      for (const auto& consumer : group.consumers) {
        visit(consumer.name, sizeof consumer + consumer.pending.size() * sizeof(store::StreamId));
      }
    }
  }
  template <class Element>
  void operator()(const std::vector<Element>& elements) const {
    for (const Element& element : elements) (*this)(element);
  }
};

template <class Size>
size_t sum_over_strings(const Value& value, Size size) {
  size_t sum = 0;
  const auto add = [&](const std::string& string, size_t element) { sum += size(string.size(), element); };
  std::visit(EachString<decltype(add)>{add}, value);
  return sum;
}

}  // namespace

size_t memory_of(const Record& record) {
  return sizeof record + record.key.size() + sum_over_strings(record.value, std::plus());
}

size_t least_stored_bytes(const Record& record) {
  // A short string may be a number, which is stored in fewer bytes.
  return sum_over_strings(record.value, [](size_t size, size_t) { return size > sizeof(store::IntText) ? size : 1; });
}

}  // namespace guccho::rdb
