// The data that a restore brings: files, or a point in the archive. It is read once to check it, and once to write it.
#pragma once

#include "operator/transfer/merge/payloads.h"
#include "operator/transfer/restore/log_trial.h"
#include "operator/transfer/restore/restore.h"
#include "operator/transfer/target/feed.h"
#include "operator/transfer/target/room.h"

namespace guccho::transfer {

class RestoreData {
 public:
  virtual ~RestoreData() = default;

  // For the intake mark.
  virtual std::string name() const = 0;
  // Sets the backup's ID and the checkpoint, and after check() the counts.
  virtual void describe(Restored& result) const = 0;

  // Reads every byte. An error gives the attempt up.
  virtual Status check(const std::optional<store::PackedLimits>& packing, Attempt& attempt) = 0;
  // After check(), if there are indexes. It reads the data once more.
  virtual Status count_indexes(const IndexPlan& plan, Attempt& attempt) = 0;
  // In the place of check() and all below.
  virtual Status select(Payloads& payloads, Attempt& attempt) = 0;

  // The need of the snapshots, and an estimate of the memory that commands add to it.
  virtual Need need_in(const Room& room) const = 0;
  virtual uint64_t growth_in(const Room& room) const = 0;
  // Gives a feed in rehearsal enough of the commands to judge the user's rights.
  virtual Status try_commands(Feed& feed, Attempt& attempt) const = 0;
  // Each log whose commands write() replays. The restore tries them all before it deletes a key.
  virtual std::vector<ReplayedLog> logs() const = 0;

  // For the progress of write().
  virtual uint64_t bytes() const = 0;
  // So many threads should share the writing.
  virtual size_t readers() const = 0;
  virtual Status write(size_t reader, Feed& feed, Attempt& attempt) const = 0;
  // Afterwards, with the expired ones. Nullopt: the number is not known.
  virtual std::optional<uint64_t> expected_keys() const = 0;

 protected:
  // Each reader has its own connection and buffers for every primary.
  static constexpr size_t kMostReaders = 4;

  // An error of the feed may pass. One of the files does not.
  static Status end_writing(const Status& read, Feed& feed, Attempt& attempt) {
    if (read) return feed.settle();
    return feed.status() ? attempt.give_up_unless(read) : feed.status();
  }
};

}  // namespace guccho::transfer
