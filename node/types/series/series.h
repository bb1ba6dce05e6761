// A time series in memory. Commands change it through an Editor (editor.h).
#pragma once

#include "node/store/keyspace.h"
#include "node/types/series/head.h"
#include "node/types/series/postings.h"
#include "node/types/series/samples.h"

namespace guccho::series {

class Series final : public store::Structure {
 public:
  static Series* make(store::SlabAllocator& alloc) { return new (alloc.allocate(sizeof(Series))) Series(); }

  const Settings& settings() const { return settings_; }
  // They include the samples before horizon(), which no reply, file or rule may see.
  const Samples& samples() const { return samples_; }
  Samples& samples() { return samples_; }
  Time horizon() const { return samples_.empty() ? 0 : settings_.horizon(samples_.last().time); }
  size_t count_visible() const { return samples_.count_between(horizon(), kLatestTime); }

  // Each name and its value.
  Texts labels() const { return Texts(packed_head().labels); }
  size_t label_count() const { return postings_.size(); }
  std::optional<std::string_view> find_label(std::string_view name) const;
  std::span<Rule> rules() const { return rules_.items(); }
  // One for each rule.
  Texts destinations() const { return Texts(packed_head().links); }
  std::optional<std::string_view> source() const;

  Head head() const;
  PackedHead packed_head() const;
  // enter() must follow.
  void set_head(const PackedHead& head, store::SlabAllocator& alloc);

  // Puts the series into the keyspace's index of labels, under this key.
  void enter(store::Keyspace& keyspace, const store::KeyRef& key);
  // Null if the series was deleted.
  const store::Entry* find_entry(store::Keyspace& keyspace) const {
    return keyspace.find_holder(slot_, key_hash_, this);
  }

  size_t elements() const override;
  size_t bytes() const override;
  void prefetch_end() const override;
  Structure* copy(store::SlabAllocator& alloc) const override;
  bool drain(size_t& budget, store::SlabAllocator& alloc) override;
  void defragment(const Move& move, store::SlabAllocator& alloc) override;

 private:
  Series() = default;
  void join_index(Posting** root);
  void leave_index();

  Samples samples_;
  SlabArray<Rule> rules_;
  Settings settings_;
  SlabArray<char> labels_;
  SlabArray<char> links_;
  SlabArray<Posting> postings_;
  Posting** index_ = nullptr;
  uint64_t key_hash_ = 0;
  Slot slot_;
};

inline Series& series_of(const store::Entry& entry) {
  return *static_cast<Series*>(entry.external().structure());
}

}  // namespace guccho::series
