// Writes and searches a record.
#include "node/search/index/contents/record.h"

namespace guccho::search::indexing {

Record* Record::create(Memory& memory, const RecordHeader& header, Slot slot,
                       std::span<const std::string_view> sections) {
  size_t size = table_end(sections.size());
  for (const std::string_view section : sections) size = aligned(size) + section.size();
  auto* record = new (memory.allocate(size, alignof(Record))) Record(header, slot, sections.size());

  auto* next_end = reinterpret_cast<uint32_t*>(record + 1);
  size_t end = table_end(sections.size());
  for (const std::string_view section : sections) {
    std::copy(section.begin(), section.end(), reinterpret_cast<char*>(record) + aligned(end));
    end = aligned(end) + section.size();
    *next_end++ = static_cast<uint32_t>(end);
  }
  return record;
}

Occurrences Record::occurrences_of(TermId term) const {
  const Occurrences all = occurrences();
  Occurrences rest(std::ranges::lower_bound(all, term, {}, &Occurrence::term), all.end());
  return rest.empty() || rest.front().term != term ? Occurrences() : take_term(rest);
}

}  // namespace guccho::search::indexing
