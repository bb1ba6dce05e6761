// What snapshots and loading need of the node. The runtime implements it.
#pragma once

#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "node/base/intake_mark.h"
#include "node/base/result.h"
#include "node/commands/command.h"
#include "node/commands/session.h"
#include "node/dataset/databases.h"
#include "node/discard/door.h"
#include "node/store/keyspace.h"
#include "node/timelines/history.h"

namespace guccho::dataset {

class Batch;
class SnapshotQueue;

enum class SnapshotStep : uint8_t { kMore, kWait, kDone };

// Where a stream of commands comes from. Those of a file count in no statistics.
enum class Source : uint8_t { kPrimary, kFile };

// Where the keys of a command or a record lie.
struct Place {
  Database db;
  Slot slot;  // of the first key
  commands::Reach reach = commands::Reach::kSlot;
};

class Worker {
 public:
  virtual ~Worker() = default;

  // ---- one dealing thread at a time ----

  // False: the queue is full, and the batch stays with the caller. The caller's thread may apply a small batch at once.
  virtual bool push_batch(std::unique_ptr<Batch>& batch) = 0;
  // How many batches the worker has applied since it began.
  virtual uint64_t applied_batches() const = 0;
  virtual void wake() = 0;

  // ---- the worker's thread with its partition, or anybody inside the exclusive section ----

  virtual Databases& databases() = 0;
  // While it applies a batch, it also has the partitions that the batch names.
  virtual Databases& databases_of(Slot slot) = 0;
  // Runs a command as a replica does. Returns its error, which is valid until the next call, or an empty text.
  virtual std::string_view apply(Source source, const commands::CommandSpec& spec,
                                 std::span<const std::string_view> args, Place place) = 0;
  // The next turns call `step` until it is done.
  virtual void set_snapshot(std::function<SnapshotStep()> step) = 0;
};

class Host {
 public:
  virtual ~Host() = default;

  // ---- any thread ----

  virtual uint16_t worker_count() const = 0;
  virtual uint16_t owner_of(Slot slot) const = 0;
  virtual Worker& worker(uint16_t index) = 0;
  // Outside of the exclusive section for their counters only.
  virtual std::vector<store::Keyspace*> keyspaces() const = 0;
  virtual uint32_t database_count() const = 0;
  // The primary's stream says that a blocked command took an element (runtime/worker/core/receipts.h).
  virtual void note_receipt(std::string_view text) = 0;
  // A record of locks/commit_record.h, from a stream or a snapshot.
  virtual Status take_commit_record(std::string_view record) = 0;
  virtual uint64_t key_count() const = 0;
  virtual IntakeMark intake_mark() const = 0;
  virtual std::string checkpoints() const = 0;
  // The index definitions, encoded. Empty: the cluster never had any.
  virtual std::string index_catalog() const = 0;
  // Of the data up to the head of the replication log.
  virtual timelines::TimelineHistory timeline_history() const = 0;
  // The function libraries as RDB records.
  virtual std::string function_records() = 0;
  virtual SnapshotQueue& snapshots() = 0;
  // The workers end: nobody may wait for them.
  virtual bool stopping() const = 0;

  // Runs `work` in the exclusive section and waits for its end. Not from a worker's thread.
  virtual void run_exclusively(const std::function<void()>& work) = 0;
  // Returns at once. Runs `work` in the exclusive section at a moment when the data holds exactly what the replication
  // log holds, and that log is active.
  virtual void request_cut(std::function<void()> work) = 0;

  // ---- inside the exclusive section ----

  // Undoes all tentative writes. Returns the records of the transactions that a snapshot must carry.
  virtual std::vector<std::string> cut_transactions() = 0;
  // Erases all keys, function libraries, index definitions and records of transactions, and the intake mark.
  virtual void clear_data(const discard::Permit& permit) = 0;
  virtual Status load_library(std::string_view code) = 0;
  virtual Status load_index_catalog(std::string_view encoded) = 0;
  virtual void set_intake_mark(const IntakeMark& mark) = 0;
  virtual void update_checkpoints(std::string_view notes) = 0;
};

}  // namespace guccho::dataset
