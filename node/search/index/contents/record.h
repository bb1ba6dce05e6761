// The forward index of one document. It alone decides whether the document matches, and with which score.
#pragma once

#include "node/base/prefetch.h"
#include "node/search/index/contents/code.h"
#include "node/search/index/contents/term.h"
#include "node/search/index/match.h"

namespace guccho::search::indexing {

// One use of a term. For a tag, the position and the field are 0.
struct Occurrence {
  static constexpr unsigned kPositionBits = 25;
  static_assert(Definition::kMostTextFields <= 1U << (32 - kPositionBits));

  TermId term = 0;
  uint32_t position : kPositionBits = 0;
  uint32_t text_field : 32 - kPositionBits = 0;  // counts only the TEXT fields
};

using Occurrences = std::span<const Occurrence>;

// Removes the occurrences of the first term from `rest`, which is sorted and not empty.
inline Occurrences take_term(Occurrences& rest) {
  size_t count = 1;
  while (count < rest.size() && rest[count].term == rest.front().term) ++count;
  const Occurrences taken = rest.first(count);
  rest = rest.subspan(count);
  return taken;
}

struct RecordHeader {
  uint64_t text_hash = 0;  // of all values that make terms
  UnixMillis expires_at;
  double score = 1;
  float top_frequency = 0;  // the highest weighted frequency of a word
  uint32_t length = 0;      // in words, without stop words
};

// One allocation: this object, the end offset of each section, and the sections, each aligned to 8 bytes. The first
// section is the key, and the last one has the occurrences. Layout assigns those between them to fields.
class Record : public RecordHeader {
 public:
  static Record* create(Memory& memory, const RecordHeader& header, Slot slot,
                        std::span<const std::string_view> sections);
  void destroy(Memory& memory) { memory.deallocate(this, bytes(), alignof(Record)); }

  // The first two cache lines usually have the key and the numbers.
  void prefetch_start() const {
    prefetch(this);
    prefetch(reinterpret_cast<const char*>(this) + 64);
  }

  size_t bytes() const { return ends()[sections_ - 1]; }
  Slot slot() const { return slot_; }
  std::string_view name() const { return section(0); }
  bool expires() const { return expires_at != UnixMillis::max(); }
  bool is_visible(const Visibility& visibility) const {
    return visibility.now <= expires_at && (visibility.slots == nullptr || visibility.slots->contains(slot_));
  }

  std::string_view section(size_t number) const {
    const size_t start = aligned(number == 0 ? table_end(sections_) : ends()[number - 1]);
    return {reinterpret_cast<const char*>(this) + start, ends()[number] - start};
  }
  std::span<const Code> codes(size_t number) const { return items<Code>(number); }

  // They are sorted by term, then by position.
  Occurrences occurrences() const { return items<Occurrence>(sections_ - 1); }
  Occurrences occurrences_of(TermId term) const;

 private:
  Record(const RecordHeader& header, Slot slot, size_t sections)
      : RecordHeader(header), slot_(slot), sections_(static_cast<uint16_t>(sections)) {}

  static size_t aligned(size_t offset) { return (offset + 7) / 8 * 8; }
  static size_t table_end(size_t sections) { return sizeof(Record) + sections * sizeof(uint32_t); }
  const uint32_t* ends() const { return reinterpret_cast<const uint32_t*>(this + 1); }

  template <class T>
  std::span<const T> items(size_t number) const {
    const std::string_view raw = section(number);
    return {reinterpret_cast<const T*>(raw.data()), raw.size() / sizeof(T)};
  }

  Slot slot_;
  uint16_t sections_;
};

}  // namespace guccho::search::indexing
