// Takes data through the door (discard/door.h) before the node destroys it, and writes the files that the door asks
// for.
#pragma once

#include <functional>
#include <optional>

#include "node/discard/door.h"
#include "node/persistence/aof_writer.h"
#include "node/persistence/host.h"
#include "node/persistence/saver.h"
#include "node/persistence/set_aside.h"
#include "node/persistence/tail_keys.h"
#include "node/slots/slots.h"
#include "node/timelines/comparison.h"

namespace guccho::persistence {

class LastCopies {
 public:
  // After an error the data must stay.
  using Outcome = Result<std::optional<discard::Permit>>;

  LastCopies(Host& node, files::Disk& disk, SetAsideFolder& folder, AofWriter& aof, Saver& saver)
      : node_(node), disk_(disk), folder_(folder), aof_(aof), saver_(saver) {}

  // The replication thread calls this before a full sync. Nullopt: the saver writes a whole copy, so ask again when
  // is_writing() is false.
  Outcome prepare_full_sync(const timelines::Remainder& remainder, const std::function<void()>& between);
  bool is_writing() const { return !folder_.ordered_copy().name.empty(); }

  // Inside the exclusive section, before the keys of these slots are deleted. Each of the slots has keys.
  Outcome prepare_drop(const SlotSet& slots, discard::Proof proof);

 private:
  using Order = SetAsideFolder::Order;

  Result<bool> keep_remainder(const timelines::Remainder& remainder, const std::function<void()>& between);
  // Returns false if the tail's keys cannot be told from the others.
  Result<bool> keep_tail(ReplOffset fork, const std::function<void()>& between);
  Result<bool> write_tail(const TailReader& tail, const TailSurvey& survey, const Order& order,
                          const std::function<void()>& between);
  void write_record(const TailReader& tail, const Order& order, const std::function<void()>& between);
  Result<bool> keep_whole_copy(Order order);
  Result<bool> keep_slots(const SlotSet& slots);
  dataset::Summary summary_of_some_keys() const;

  Host& node_;
  files::Disk& disk_;
  SetAsideFolder& folder_;
  AofWriter& aof_;
  Saver& saver_;
};

}  // namespace guccho::persistence
