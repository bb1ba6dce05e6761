// Writing keys while the node stands still, as DEBUG RELOAD does.
#pragma once

#include "node/dataset/host.h"
#include "node/rdb/writer.h"

namespace guccho::dataset {

// Inside the exclusive section: writes all keys and the end of the stream. The caller has the turn in the queue of
// snapshots, and its snapshot is given up.
void write_keys_at_once(Host& node, rdb::StreamWriter& writer, const rdb::WriteOptions& options);

// Inside the exclusive section: writes the keys of these slots and the end of the stream. Snapshots go on undisturbed.
void write_slots_at_once(Host& node, const SlotSet& slots, rdb::StreamWriter& writer, const rdb::WriteOptions& options);

// Inside the exclusive section: writes one key of the stream's present database. Snapshots go on undisturbed.
void write_entry_at_once(store::Keyspace& keyspace, Slot slot, const store::Entry& entry, rdb::StreamWriter& writer,
                         const rdb::WriteOptions& options);

}  // namespace guccho::dataset
