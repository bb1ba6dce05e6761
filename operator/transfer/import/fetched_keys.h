// Keys that take their value from the source, since a command of its stream cannot be replayed.
//
// Such a value is newer than the stream's position. Until the stream has caught up with it, each further command on
// the key fetches all its keys too, or a write would be applied twice.
#pragma once

#include <deque>
#include <map>
#include <set>

#include "node/commands/command.h"
#include "operator/transfer/target/feed.h"

namespace guccho::transfer {

class FetchedKeys {
 public:
  // True while some key lacks its value, or is ahead of the stream.
  bool any() const { return !due_.empty() || !ahead_.empty(); }
  bool has_due() const { return !due_.empty(); }

  // Returns true if it has taken the command's keys of these slots. The caller must then not replay it.
  bool take(const commands::CommandSpec& spec, Arguments command, Database db, const SlotSet& slots, bool is_foreign);
  // An error of the target goes to the feed.
  Status fetch(Connection& source, Feed& feed, const SlotSet& slots);
  void note_stream_at(int64_t offset);

 private:
  using Key = std::pair<uint16_t, std::string>;  // with its database

  bool has(const Key& key) const { return due_.contains(key) || ahead_.contains(key); }
  void take_swapped(uint16_t first, uint16_t second);

  std::set<Key> due_;
  std::map<Key, int64_t> ahead_;  // until the stream has this offset
  std::deque<std::pair<int64_t, std::set<Key>>> by_offset_;
};

}  // namespace guccho::transfer
