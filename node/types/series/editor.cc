// The changes of a series, and the steps that undo them.
//
// How many hidden samples are still stored depends on the chunks, which differ between a primary and its replicas. So
// each change that could uncover them erases them first.
#include "node/types/series/editor.h"

#include "node/base/copy.h"
#include "node/types/series/chunk_walk.h"

namespace guccho::series {

using store::Journal;
using store::KeyRef;
using store::Keyspace;

namespace {

class HeadPacker {
 public:
  explicit HeadPacker(const Head& head) : settings_(head.settings) {
    for (const Label& label : head.labels) {
      Texts::append(labels_, label.name);
      Texts::append(labels_, label.value);
    }
    for (const NamedRule& each : head.rules) {
      Texts::append(links_, each.destination);
      rules_.append(reinterpret_cast<const char*>(&each.rule), sizeof(Rule));
    }
    if (head.source) Texts::append(links_, *head.source);
  }
  PackedHead packed() const { return {settings_, labels_, links_, rules_}; }

 private:
  Settings settings_;
  std::string labels_;
  std::string links_;
  std::string rules_;
};

}  // namespace

store::Entry* Editor::create(Keyspace& keyspace, const KeyRef& key, const Head& head) {
  const HeadPacker packer(head);
  keyspace.admit(store::Feature::kSketches);
  keyspace.before_change(key);
  const Keyspace::Charge charge(keyspace, key.slot);
  store::Entry* entry = keyspace.create(key, store::Type::kSeries, 0, sizeof(store::External));
  Series* series = Series::make(keyspace.allocator());
  entry->set_external(store::External::of(series));
  series->set_head(packer.packed(), keyspace.allocator());
  series->enter(keyspace, key);
  return entry;
}

// ---- the head ----

void Editor::set_head(const Head& head) {
  const HeadPacker packer(head);
  if (head.settings.retention != series_.settings().retention) erase_hidden();
  set_packed_head(packer.packed());
}

void Editor::set_packed_head(const PackedHead& head) {
  keyspace_.before_change(key_);
  const PackedHead now = series_.packed_head();
  if (Journal* journal = Journal::of_elements(now.labels.size() + now.links.size() + now.rules.size())) {
    const PackedHead old{now.settings, journal->copy(now.labels), journal->copy(now.links), journal->copy(now.rules)};
    journal->add([old](Keyspace& keyspace, const KeyRef& key) {
      Editor(keyspace, key, *keyspace.find(key)).set_packed_head(old);
    });
  }
  const Keyspace::Charge charge(keyspace_, key_.slot);
  series_.set_head(head, keyspace_.allocator());
  series_.enter(keyspace_, key_);
}

std::span<Rule> Editor::edit_rules() {
  keyspace_.before_change(key_);
  if (Journal* journal = Journal::of_elements(series_.rules().size_bytes())) {
    journal->add([old = journal->copy(series_.packed_head().rules)](Keyspace& keyspace, const KeyRef& key) {
      copy_bytes(old, Editor(keyspace, key, *keyspace.find(key)).edit_rules().data());
    });
  }
  return series_.rules();
}

// ---- the samples ----

template <class Change>
void Editor::change_samples(const Change& change) {
  auto* walk = static_cast<ChunkWalk*>(series_.walk());
  const Keyspace::Charge charge(keyspace_, key_.slot);
  change(Samples::Means{keyspace_.allocator(), series_.settings().block_capacity(), walk});
  if (walk != nullptr) keyspace_.before_bytes_change(&series_, 0, 0);
}

void Editor::journal_addition(Run run) {
  if (Journal* journal = run.empty() ? nullptr : Journal::of_elements()) {
    journal->add([from = run.front().time, to = run.back().time](Keyspace& keyspace, const KeyRef& key) {
      Editor(keyspace, key, *keyspace.find(key)).splice(from, to, {});
    });
  }
}

void Editor::append(Run run) {
  keyspace_.before_change(key_);
  journal_addition(run);
  Samples& samples = series_.samples();
  bool has_new_chunk = false;
  change_samples([&](const Samples::Means& means) {
    for (const Sample sample : run) has_new_chunk |= samples.append(sample, means);
  });
  if (const size_t hidden = has_new_chunk ? samples.block_from(series_.horizon()) : 0; hidden != 0)
    splice(0, samples.chunks()[hidden - 1].last, {});
}

void Editor::splice(Time from, Time to, Run replacement) {
  keyspace_.before_change(key_);
  if (Journal::of_elements() != nullptr) {
    series_.samples().for_each_run(from, to, [](Run run) {
      const PackedRun packed(run);
      Journal* journal = Journal::of_elements(packed.bytes().size());
      if (journal == nullptr) return;
      journal->add([bytes = journal->copy(packed.bytes())](Keyspace& keyspace, const KeyRef& key) {
        RunBuffer buffer;
        const Run old = unpack(bytes, buffer);
        Editor(keyspace, key, *keyspace.find(key)).splice(old.front().time, old.back().time, old);
      });
    });
    journal_addition(replacement);
  }
  change_samples([&](const Samples::Means& means) { series_.samples().splice(from, to, replacement, means); });
}

void Editor::put(Sample sample) {
  const bool is_newest = series_.samples().empty() || sample.time > series_.samples().last().time;
  is_newest ? append({&sample, 1}) : splice(sample.time, sample.time, {&sample, 1});
}

void Editor::erase(Time from, Time to) {
  if (series_.samples().empty()) return;
  if (to >= series_.samples().last().time) erase_hidden();
  splice(from, to, {});
}

void Editor::erase_hidden() {
  if (const Time horizon = series_.horizon(); horizon != 0) splice(0, horizon - 1, {});
}

}  // namespace guccho::series
