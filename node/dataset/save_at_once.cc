// A snapshot of each keyspace in turn, whose bytes go straight to the stream.
#include "node/dataset/save_at_once.h"

#include <vector>

#include "node/rdb/snapshot_writer.h"
#include "node/store/value_walk.h"

namespace guccho::dataset {
namespace {

class DirectWriter final : public rdb::SnapshotWriter {
 public:
  static constexpr size_t kBufferedBytes = size_t{256} << 10;

  DirectWriter(rdb::StreamWriter& stream, const rdb::WriteOptions& options)
      : SnapshotWriter(options), stream_(stream) {}

  void flush() { write(take_records()); }

 private:
  void grew() override {
    if (oldest_bytes() >= kBufferedBytes || last_part_is_there()) {
      const Part part = take_part();
      open_ = !part.last;
      write(part.chunks);
    }
    if (!open_ && record_bytes() >= kBufferedBytes) flush();
  }

  void write(const rdb::Chunks& chunks) {
    for (const std::string& chunk : chunks) stream_.entries(chunk);
  }

  rdb::StreamWriter& stream_;
  bool open_ = false;  // a value is partly written, so other records wait
};

}  // namespace

void write_keys_at_once(Host& node, rdb::StreamWriter& writer, const rdb::WriteOptions& options) {
  const SlotSet all = SlotSet::where([](Slot) { return true; });
  for (uint16_t i = 0; i < node.worker_count(); ++i) {
    node.worker(i).databases().for_each([&](Database db, store::Keyspace& keyspace) {
      keyspace.abort_snapshot();
      if (keyspace.keys() == 0) return;
      writer.entries(rdb::select_record(db));
      DirectWriter sink(writer, options);
      keyspace.begin_snapshot(all, sink);
      while (keyspace.snapshot_step(DirectWriter::kBufferedBytes)) {
      }
      sink.flush();
    });
  }
  writer.finish();
}

// A big value goes in parts, unless a snapshot has the keyspace's one walk.
void write_entry_at_once(store::Keyspace& keyspace, Slot slot, const store::Entry& entry, rdb::StreamWriter& writer,
                         const rdb::WriteOptions& options) {
  DirectWriter sink(writer, options);
  if (store::ValueWalk::suits(entry) && !keyspace.snapshot_active()) {
    keyspace.begin_value_snapshot(slot, entry, sink);
    while (keyspace.snapshot_step(DirectWriter::kBufferedBytes)) {
    }
  } else {
    sink.entry(slot, entry);
  }
  sink.flush();
}

void write_slots_at_once(Host& node, const SlotSet& slots, rdb::StreamWriter& writer,
                         const rdb::WriteOptions& options) {
  slots.for_each([&](Slot slot) {
    node.worker(node.owner_of(slot)).databases().for_each([&](Database db, store::Keyspace& keyspace) {
      if (keyspace.slot_keys(slot) == 0) return;
      writer.entries(rdb::select_record(db));
      DirectWriter sink(writer, options);
      std::vector<const store::Entry*> big;
      keyspace.for_each_in_slot(slot, [&](const store::Entry& entry) {
        store::ValueWalk::suits(entry) ? big.push_back(&entry) : sink.entry(slot, entry);
      });
      sink.flush();
      for (const store::Entry* entry : big) write_entry_at_once(keyspace, slot, *entry, writer, options);
    });
  });
  writer.finish();
}

}  // namespace guccho::dataset
