// Sets data aside before the node destroys it, unless another copy is known to have it.
#pragma once

#include <functional>

#include "node/persistence/aof_writer.h"
#include "node/persistence/host.h"
#include "node/persistence/saver.h"
#include "node/persistence/set_aside.h"
#include "node/slots/slots.h"
#include "node/timelines/comparison.h"

namespace guccho::persistence {

class LastCopies {
 public:
  LastCopies(Host& node, files::Disk& disk, SetAsideFolder& folder, AofWriter& aof, Saver& saver)
      : node_(node), disk_(disk), folder_(folder), aof_(aof), saver_(saver) {}

  // The replication thread calls this before a full sync. True: the sync may replace the data. False: the saver writes
  // a whole copy, so ask again when is_writing() is false. An error: the data must stay.
  Result<bool> prepare_full_sync(const timelines::Remainder& remainder, const std::function<void()>& between);
  bool is_writing() const { return !folder_.ordered_copy().empty(); }

  // Inside the exclusive section, before the keys of these slots are deleted. After an error they must stay.
  Status keep_slots(const SlotSet& slots);

 private:
  // Returns false if neither the log nor the AOF has the tail.
  Result<bool> keep_tail(ReplOffset fork, const std::function<void()>& between);
  Result<bool> keep_whole_copy();

  Host& node_;
  files::Disk& disk_;
  SetAsideFolder& folder_;
  AofWriter& aof_;
  Saver& saver_;
};

}  // namespace guccho::persistence
