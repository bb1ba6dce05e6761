// The packed head, and the series' place in the index of labels.
#include "node/types/series/series.h"

#include "node/base/prefetch.h"
#include "node/store/key_place.h"

namespace guccho::series {

std::optional<std::string_view> Series::find_label(std::string_view name) const {
  for (Texts texts = labels(); !texts.empty();) {
    const bool is_wanted = texts.next() == name;
    if (const std::string_view value = texts.next(); is_wanted) return value;
  }
  return std::nullopt;
}

std::optional<std::string_view> Series::source() const {
  Texts texts = destinations();
  for (size_t i = 0; i < rules_.size(); ++i) texts.next();
  return texts.empty() ? std::nullopt : std::optional(texts.next());
}

Head Series::head() const {
  Head head{.settings = settings_, .labels = {}, .source = std::optional<std::string>(source()), .rules = {}};
  for (Texts texts = labels(); !texts.empty();)
    head.labels.push_back({std::string(texts.next()), std::string(texts.next())});
  Texts names = destinations();
  for (const Rule& rule : rules()) head.rules.push_back({std::string(names.next()), rule});
  return head;
}

PackedHead Series::packed_head() const {
  return {.settings = settings_,
          .labels = std::string_view(labels_.items()),
          .links = std::string_view(links_.items()),
          .rules = {reinterpret_cast<const char*>(rules().data()), rules().size_bytes()}};
}

void Series::set_head(const PackedHead& head, store::SlabAllocator& alloc) {
  leave_index();
  settings_ = head.settings;
  labels_.assign(std::as_bytes(std::span(head.labels)), alloc);
  links_.assign(std::as_bytes(std::span(head.links)), alloc);
  rules_.assign(std::as_bytes(std::span(head.rules)), alloc);
  size_t texts = 0;
  for (Texts each = labels(); !each.empty(); each.next()) ++texts;
  postings_.resize(texts / 2, alloc);
}

void Series::enter(store::Keyspace& keyspace, const store::KeyRef& key) {
  leave_index();
  slot_ = key.slot;
  key_hash_ = key.hash;
  Texts texts = labels();
  for (Posting& posting : postings_.items()) {
    const std::string_view name = texts.next();
    posting = {nullptr, nullptr, hash_of_label(name, texts.next()), store::KeyPlace::of(key.slot.value, key.hash),
               this};
  }
  join_index(&keyspace.postings());
  for (Texts names = destinations(); !names.empty();) {
    if (key_slot(names.next()) != key.slot) keyspace.note_link_between_slots();
  }
}

void Series::join_index(Posting** root) {
  index_ = root;
  for (Posting& posting : postings_.items()) link_posting(*index_, posting);
}

void Series::leave_index() {
  if (index_ == nullptr) return;
  for (const Posting& posting : postings_.items()) unlink_posting(*index_, posting);
  index_ = nullptr;
}

// With this unit, the snapshot walks a series of more than 64 chunks.
size_t Series::elements() const {
  constexpr size_t kElementsPerChunk = 16;
  return 1 + postings_.size() + kElementsPerChunk * samples_.chunks().size();
}

void Series::prefetch_end() const {
  prefetch(&settings_.policy);
  if (samples_.empty()) return;
  prefetch(&samples_.last());
  prefetch(&samples_.last() + 1);
}

size_t Series::bytes() const {
  return store::SlabAllocator::footprint(sizeof(Series)) + samples_.footprint() + rules_.footprint() +
         labels_.footprint() + links_.footprint() + postings_.footprint();
}

store::Structure* Series::copy(store::SlabAllocator& alloc) const {
  Series* made = make(alloc);
  made->set_head(packed_head(), alloc);
  made->samples_.copy_from(samples_, alloc);
  return made;
}

bool Series::drain(size_t& budget, store::SlabAllocator& alloc) {
  store::spend(budget, postings_.size());
  set_head({}, alloc);
  if (samples_.drain(budget, alloc)) return true;
  this->~Series();
  alloc.free(this, sizeof(Series));
  return false;
}

void Series::defragment(const Move& move, store::SlabAllocator& /*alloc*/) {
  samples_.defragment(move);
  rules_.defragment(move);
  labels_.defragment(move);
  links_.defragment(move);
  Posting** const root = index_;
  leave_index();
  postings_.defragment(move);
  join_index(root);
}

}  // namespace guccho::series
