// Changes the series at a key. Each change first tells a snapshot's walk and the undo journal what it replaces.
#pragma once

#include "node/types/series/series.h"

namespace guccho::series {

class Editor {
 public:
  // Makes an absent key without samples.
  static store::Entry* create(store::Keyspace& keyspace, const store::KeyRef& key, const Head& head);

  Editor(store::Keyspace& keyspace, const store::KeyRef& key, const store::Entry& entry)
      : keyspace_(keyspace), key_(key), series_(series_of(entry)) {}

  void set_head(const Head& head);
  // The running command may change the state of these rules.
  std::span<Rule> edit_rules();

  // The samples are later than all others.
  void append(Run run);
  // Adds the sample, or replaces the one with its time.
  void put(Sample sample);
  void erase(Time from, Time to);

 private:
  template <class Change>
  void change_samples(const Change& change);
  void splice(Time from, Time to, Run replacement);
  void erase_hidden();
  void set_packed_head(const PackedHead& head);
  static void journal_addition(Run run);

  store::Keyspace& keyspace_;
  const store::KeyRef& key_;
  Series& series_;
};

}  // namespace guccho::series
