// Walking a table: scans in hash order, random items, segments with due expiries, and piecemeal destruction.
#include <algorithm>
#include <array>

#include "node/base/prefetch.h"
#include "node/store/table.h"

namespace guccho::store {

namespace {

void prefetch_items_of(const Bucket& bucket) {
  for (unsigned i = 0; i < bucket.size(); ++i) guccho::prefetch(bucket.item(i));
}

// The least fragment that leaves `count` or more of these fragments below it. There are more than `count`.
unsigned end_of_least(std::vector<uint16_t> fragments, size_t count) {
  const auto last = fragments.begin() + static_cast<ptrdiff_t>(count) - 1;
  std::ranges::nth_element(fragments, last);
  return *last + 1u;
}

}  // namespace

std::optional<uint64_t> TableCore::scan(uint64_t position, size_t count, std::vector<void*>& out) const {
  constexpr unsigned kFragments = 1u << Bucket::kFragmentBits;
  const size_t before = out.size();
  while (out.size() - before < count) {
    const uint64_t hash = position << (64 - kPositionBits);
    const size_t index = first_index(directory_index(hash));
    const Segment& s = directory_[index];
    const uint64_t start = position_at(index);
    const int fragment_shift = kPositionBits - static_cast<int>(s.depth) - static_cast<int>(Bucket::kFragmentBits);
    const unsigned first = fragment_of(hash, s.depth);
    // A position taken from a finer segment that was merged since may lie inside a fragment.
    const bool exact = position == start + (uint64_t{first} << fragment_shift);
    const auto for_each_from_position = [&](const auto& visit) {
      for (const Bucket& bucket : std::span(s.buckets, s.bucket_count)) {
        for (unsigned i = 0; i < bucket.size(); ++i) {
          const unsigned fragment = bucket.fragment(i);
          if (fragment < first) continue;
          if (fragment == first && !exact && position_of(hash_of_(bucket.item(i))) < position) continue;
          visit(fragment, bucket.item(i));
        }
      }
    };
    unsigned end = kFragments;
    if (const size_t missing = count - (out.size() - before); s.count > missing) {
      std::vector<uint16_t> fragments;
      fragments.reserve(s.count);
      for_each_from_position([&](unsigned fragment, void*) { fragments.push_back(static_cast<uint16_t>(fragment)); });
      if (fragments.size() > missing) end = end_of_least(std::move(fragments), missing);
    }
    if (out.empty()) out.reserve(s.count);
    bool has_more = false;
    for_each_from_position([&](unsigned fragment, void* item) {
      has_more |= fragment >= end;
      if (fragment < end) guccho::prefetch(out.emplace_back(item));
    });
    if (has_more) return start + (uint64_t{end} << fragment_shift);
    const size_t next_index = index + copies(s);
    if (next_index == directory_size()) return std::nullopt;
    position = position_at(next_index);
  }
  return size_ == 0 ? std::nullopt : std::optional(position);
}

// The items of one batch arrive while the one before it is visited.
void TableCore::for_each_batch(const std::function<bool(std::span<void* const>)>& visit) const {
  constexpr size_t kBatch = 16;
  std::array<std::array<void*, kBatch + Bucket::kItems>, 2> batches;
  std::span<void* const> ready;
  size_t filling = 0;
  size_t size = 0;
  for (size_t index = 0; index < directory_size(); index += copies(directory_[index])) {
    const Segment& s = directory_[index];
    const Segment& next = directory_[std::min(index + copies(s), directory_size() - 1)];
    for (size_t b = 0; b < s.bucket_count; ++b) {
      if (b < next.bucket_count) guccho::prefetch(&next.buckets[b]);
      for (unsigned i = 0; i < s.buckets[b].size(); ++i) guccho::prefetch(batches[filling][size++] = s.buckets[b].item(i));
      if (size < kBatch) continue;
      if (!visit(ready)) return;
      ready = {batches[filling].data(), std::exchange(size, 0)};
      filling ^= 1;
    }
  }
  if (visit(ready)) visit({batches[filling].data(), size});
}

void TableCore::prefetch_first_items() const {
  if (directory_->buckets != nullptr) prefetch_items_of(*directory_->buckets);
}

void* TableCore::random(Rng& rng) const {
  if (size_ == 0) return nullptr;
  // A place among those of the largest segment; taken when this segment has it and something is there. Segments hold
  // about the same number of items for each directory entry that names them, so all items are about as likely.
  constexpr unsigned kMaxTries = 4096;
  const uint64_t least_buckets = directory_size() == 1 ? 1 : 16;
  for (unsigned tries = 0; tries < kMaxTries; ++tries) {
    const Segment& s = segment(rng.next());
    const uint64_t place = rng.below(std::max<uint64_t>(s.bucket_count, least_buckets) * Bucket::kItems);
    const size_t bucket = place / Bucket::kItems;
    const auto i = static_cast<unsigned>(place % Bucket::kItems);
    if (bucket < s.bucket_count && i < s.buckets[bucket].size()) return s.buckets[bucket].item(i);
  }
  // Nearly empty (just emptied, not yet shrunk): the first item from a random place on.
  const size_t begin = rng.below(directory_size());
  for (size_t n = 0; n < directory_size(); ++n) {
    const Segment& s = directory_[(begin + n) & (directory_size() - 1)];
    for (size_t b = 0; b < s.bucket_count; ++b) {
      if (s.buckets[b].size() != 0) return s.buckets[b].item(0);
    }
  }
  return nullptr;
}

void TableCore::lower_bound(uint64_t hash, int64_t when) {
  Segment& s = own_segment(hash);
  s.bound = std::min(s.bound, when);
}

std::optional<TableCore::DueSegment> TableCore::find_due(uint64_t position, int64_t limit) const {
  for (size_t index = first_index(directory_index(position << (64 - kPositionBits))); index < directory_size();
       index += copies(directory_[index])) {
    const Segment& s = directory_[index];
    if (s.bound >= limit) continue;
    DueSegment due{.position = position_at(index), .next = std::nullopt, .items = {}};
    const size_t next = index + copies(s);
    if (next < directory_size()) due.next = position_at(next);
    due.items.reserve(s.count);
    for (size_t b = 0; b < s.bucket_count; ++b) {
      for (unsigned i = 0; i < s.buckets[b].size(); ++i) {
        due.items.push_back(s.buckets[b].item(i));
        guccho::prefetch(due.items.back());
      }
    }
    return due;
  }
  return std::nullopt;
}

void TableCore::set_bound(uint64_t position, int64_t bound) {
  own_segment(position << (64 - kPositionBits)).bound = bound;
}

int64_t TableCore::least_bound() const {
  int64_t least = kNoBound;
  for (size_t index = 0; index < directory_size(); index += copies(directory_[index])) {
    least = std::min(least, directory_[index].bound);
  }
  return least;
}

std::optional<uint64_t> TableCore::relocate(uint64_t position, SlabAllocator& alloc,
                                            const std::function<void*(void*)>& move) {
  const size_t index = first_index(directory_index(position << (64 - kPositionBits)));
  const Segment& s = directory_[index];
  for (size_t b = 0; b < s.bucket_count; ++b) {
    Bucket& bucket = s.buckets[b];
    prefetch_items_of(bucket);
    for (unsigned i = 0; i < bucket.size(); ++i) bucket.set(i, move(bucket.item(i)), bucket.fragment(i));
  }
  if (s.buckets && alloc.sparse(s.buckets, s.bucket_count * sizeof(Bucket))) resize(index, s.bucket_count, alloc);
  const size_t next = index + copies(s);
  if (next == directory_size()) return std::nullopt;
  return position_at(next);
}

void TableCore::find_all(uint64_t hash, std::vector<void*>& out) const {
  const Segment& s = segment(hash);
  const unsigned fragment = fragment_of(hash, s.depth);
  if (!s.buckets) return;
  size_t b = home_of(fragment, s.bucket_count);
  for (size_t probes = 0; probes < s.bucket_count; ++probes) {
    const Bucket& bucket = s.buckets[b];
    for (uint32_t mask = bucket.match(fragment); mask != 0; mask &= mask - 1) {
      void* item = bucket.item(static_cast<unsigned>(std::countr_zero(mask)));
      if (hash_of_(item) == hash) out.push_back(item);
    }
    if (bucket.passed() == 0) return;
    if (++b == s.bucket_count) b = 0;
  }
}

bool TableCore::drain(uint32_t& resume, size_t& budget, SlabAllocator& alloc,
                      const std::function<size_t(void*)>& visit) {
  while (resume < directory_size()) {
    const Segment s = directory_[resume];
    if (resume + copies(s) < directory_size()) {
      const Segment& next = directory_[resume + copies(s)];
      for (const Bucket& bucket : std::span(next.buckets, next.bucket_count)) guccho::prefetch(&bucket);
    }
    for (size_t b = 0; b < s.bucket_count; ++b) {
      Bucket& bucket = s.buckets[b];
      if (b == 0) prefetch_items_of(bucket);
      if (b + 1 < s.bucket_count) prefetch_items_of(s.buckets[b + 1]);
      while (bucket.size() > 0) {
        if (budget == 0) return true;
        const unsigned last = bucket.size() - 1;
        void* item = bucket.item(last);
        bucket.remove(last);
        --size_;
        spend(budget, visit(item));
      }
    }
    if (budget == 0) return true;
    spend(budget, 1);
    free_buckets(s.buckets, s.bucket_count, alloc);
    resume += static_cast<uint32_t>(copies(s));
  }
  free_directory(alloc);
  first_ = Segment{};
  depth_ = 0;
  deepest_ = 0;
  return false;
}

}  // namespace guccho::store
