// A turn of a worker's loop within the turn of a script that takes long: on the script's own thread between its
// instructions, and on the other threads while they are parked because it holds the exclusive section.
//
// What the turn outside was about stays as it is. What comes meanwhile:
//
//   input of clients   is read and dispatched at once, not gathered. First in turn is what the turn outside had gathered:
//                      it has been read, so nothing else would tell of it. The script's own connection, whose buffers
//                      the script uses, is left alone
//   commands           on other partitions run, unless Nesting::only_answers holds. All others wait, and get BUSY once
//                      the script has run for busy-reply-threshold (LongScript in dispatch/admission.cc)
//   replies, messages  are delivered. Messages for the script's connection wait for the script's end
//   clients that left  get no element any more. Their connections are closed by the turn outside
//   replies held back  after an absence (output_gate.h) leave once our slots are confirmed, unless they have changed
//   posted work        runs if it only concerns a client. The rest runs once the script is busy, without a partition
//   all else           waits: the router, the primary's stream, snapshots, expiry, timers
#pragma once

#include "node/base/time.h"
#include "node/runtime/worker/worker.h"
#include "node/store/journal.h"

namespace guccho::runtime {

// Puts the turn outside aside, and back.
class NestedTurn {
 public:
  NestedTurn(Worker& worker, Nesting nesting);
  ~NestedTurn();
  NestedTurn(const NestedTurn&) = delete;
  NestedTurn& operator=(const NestedTurn&) = delete;

 private:
  Worker& worker_;
  const UnixMillis now_;
  const RunningCommand running_;
  const pubsub::Ticket bus_ticket_;
  const HeldPartitions::State partitions_;
  LogBatch log_batch_;  // with the script's open unit
  const store::Journal::Scope no_journal_{nullptr};
  const bool gathering_;
};

}  // namespace guccho::runtime
