// The index's own code makes each record and vector. Arithmetic gives the containers that hold them.
#include "node/search/index/footprint.h"

#include "node/search/index/contents/record_builder.h"
#include "node/store/slab.h"

namespace guccho::search {
namespace {

using store::SlabAllocator;

// The blocks of a SortedSet have about a fifth to spare.
constexpr uint32_t in_sorted_set(size_t item_bytes) {
  return static_cast<uint32_t>((item_bytes * 6 + 4) / 5);
}

constexpr uint32_t kNameEntryBytes = sizeof(void*) + in_sorted_set(sizeof(uint64_t));
constexpr uint32_t kPostingBytes = in_sorted_set(sizeof(DocumentId));
// The set, its directory of one block, and the spare room of a short array.
constexpr uint32_t kPostingListBytes = 56;
// Its places in the tables of blocks and of documents, and in the stack of unlinked vertices.
constexpr uint32_t kVertexEntryBytes = 20;
constexpr uint32_t kSlotTotalBytes = in_sorted_set(16);
constexpr uint32_t kTablePagesBytes = 6 << 10;
constexpr uint32_t kVectorPagesBytes = 10 << 10;
// A caller may sample the shared parts, so a rare huge one would make its estimate erratic.
constexpr size_t kLongestSharedName = 256;

class CountingResource final : public std::pmr::memory_resource {
 public:
  size_t used() const { return used_; }

 private:
  void* do_allocate(size_t bytes, size_t alignment) override {
    used_ += SlabAllocator::footprint(bytes);
    return std::pmr::new_delete_resource()->allocate(bytes, alignment);
  }
  void do_deallocate(void* object, size_t bytes, size_t alignment) override {
    used_ -= SlabAllocator::footprint(bytes);
    std::pmr::new_delete_resource()->deallocate(object, bytes, alignment);
  }
  bool do_is_equal(const memory_resource& other) const noexcept override { return this == &other; }

  size_t used_ = 0;
};

// Removes the record's terms from the dictionary again.
size_t measure_terms(indexing::Dictionary& dictionary, const indexing::Record& record,
                     const std::function<void(const SharedPart&)>& take_part) {
  size_t bytes = 0;
  for (indexing::Occurrences rest = record.occurrences(); !rest.empty();) {
    const indexing::TermId term = indexing::take_term(rest).front().term;
    const std::string_view name = dictionary[term].name();
    // Its place in the order of names is as large as the posting that its first document does not need.
    const size_t entry = SlabAllocator::footprint(sizeof(indexing::Term) + name.size()) + kNameEntryBytes;
    bytes += kPostingBytes + (name.size() > kLongestSharedName ? entry : 0);
    if (name.size() <= kLongestSharedName) take_part({name, static_cast<uint32_t>(entry), kPostingListBytes});
    dictionary.add_posting(term, 0);
    dictionary.remove_posting(term, 0);
  }
  return bytes;
}

}  // namespace

struct FootprintMeter::Scratch {
  explicit Scratch(std::shared_ptr<const Definition> definition) : contents(std::move(definition), memory) {}

  size_t measure_vectors(VectorIndex& index, std::span<const std::string_view> vectors) {
    index.set(0, vectors);
    const size_t with_vectors = memory.used();
    index.remove(0);
    return with_vectors - std::min(with_vectors, memory.used()) + vectors.size() * kVertexEntryBytes;
  }

  CountingResource memory;
  indexing::Contents contents;
};

FootprintMeter::FootprintMeter(std::shared_ptr<const Definition> definition)
    : scratch_(std::make_unique<Scratch>(std::move(definition))) {}

FootprintMeter::~FootprintMeter() = default;

uint32_t FootprintMeter::first_document_bytes() const {
  const auto vector_fields =
      std::ranges::count(scratch_->contents.definition->fields, FieldType::kVector, &Field::type);
  return kTablePagesBytes + static_cast<uint32_t>(vector_fields) * kVectorPagesBytes;
}

size_t FootprintMeter::measure(const Document& document, Slot slot,
                               const std::function<void(const SharedPart&)>& take_part) {
  indexing::Contents& contents = scratch_->contents;
  Result<indexing::Record*> built;
  Pace pace;
  run_to_end(indexing::build_record(contents, document, nullptr, pace, built));
  if (!built) return 0;
  indexing::Record& record = **built;
  size_t bytes = SlabAllocator::footprint(record.bytes()) + kNameEntryBytes;
  bytes += measure_terms(contents.dictionary, record, take_part);
  for (size_t field = 0; field < document.fields.size(); ++field) {
    const auto codes = contents.layout.fields[field].codes;
    if (codes && !contents.definition->fields[field].no_index)
      bytes += record.codes(*codes).size() * in_sorted_set(sizeof(indexing::CodeEntry));
    if (contents.vectors[field])
      bytes += scratch_->measure_vectors(*contents.vectors[field], document.fields[field].texts);
  }
  record.destroy(contents.memory);
  // No term is in this space.
  take_part({indexing::term_name(UINT16_MAX, std::to_string(slot.value)), kSlotTotalBytes, 0});
  return bytes;
}

}  // namespace guccho::search
