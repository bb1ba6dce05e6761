// What moving keys and slots needs of the node. The runtime implements it.
#pragma once

#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>

#include "node/cluster/events.h"
#include "node/cluster/refusal.h"
#include "node/cluster/view.h"
#include "node/commands/context.h"
#include "node/commands/host.h"
#include "node/config/config.h"
#include "node/dataset/databases.h"
#include "node/discard/door.h"
#include "node/files/data_dir.h"
#include "node/migration/leaving_keys.h"
#include "node/net/tls.h"
#include "node/search/catalog/catalog.h"
#include "node/store/keyspace.h"

namespace guccho::migration {

// A worker thread, with the partition that it keeps. Any thread may post work; the rest is for that work.
class Worker {
 public:
  virtual ~Worker() = default;

  virtual void post_to_partition(std::function<void()> work) = 0;
  // False: a script is under way, and the data must be left alone.
  virtual bool has_partition() const = 0;
  virtual UnixMillis now() const = 0;
  // The view by which this worker serves, and how it takes the newest one.
  virtual const cluster::View& view() const = 0;
  virtual void refresh_routes() = 0;

  virtual dataset::Databases& databases() = 0;
  virtual commands::EffectSink& effects() = 0;
  virtual LeavingKeys& leaving() = 0;
  // Sets `changed` when the key changes.
  virtual void watch_key(Database db, std::string_view key, const commands::WatchFlag& changed) = 0;
  // Tells replicas, watchers and client-side caches that keys of one slot of another node are about to be erased.
  virtual void announce_drop(Database db, std::span<const std::string> keys, const discard::Permit& permit) = 0;
  // Serves the clients that wait for what was changed.
  virtual void finish_unit() = 0;
  virtual int64_t append_log_batch() = 0;

  // A running query still reads the keys of this slot, or the indexing is behind.
  virtual bool search_delays_purge_of(Slot slot) const = 0;
  virtual bool has_client(uint64_t id) = 0;
  virtual void close_client(uint64_t id) = 0;
};

// Any thread.
class Host {
 public:
  virtual ~Host() = default;

  virtual std::shared_ptr<const config::Config> config() const = 0;
  virtual std::shared_ptr<const net::TlsContexts> tls() const = 0;
  virtual files::DataDir& data_dir() = 0;
  // Answers a step of an import. TRYAGAIN only makes the source ask again, so INFO errorstats leaves it out.
  virtual void answer_source(commands::Deferred reply_to, std::string resp_bytes) = 0;

  virtual NodeId my_id() const = 0;
  virtual std::shared_ptr<const cluster::View> view() const = 0;
  // The control thread calls `done`.
  virtual void submit_to_core(cluster::Request request, std::function<void(const cluster::Answer&)> done) = 0;
  // While one of these holds, the data must stay as it is.
  virtual bool paused(UnixMillis now, bool writes) const = 0;
  virtual bool paused_for_failover() const = 0;
  virtual bool fenced() const = 0;

  virtual uint16_t worker_count() const = 0;
  virtual uint16_t owner_of(Slot slot) const = 0;
  virtual Worker& worker(uint16_t index) = 0;
  // Of all databases.
  virtual uint64_t bytes_in_slot(Slot slot) const = 0;
  virtual uint64_t keys_in_slot(Slot slot) const = 0;
  virtual search::CatalogPtr catalog() const = 0;
  virtual void log_grew() = 0;
  // Waits until the AOF, if there is one, has all that was written.
  virtual Status sync_aof() = 0;
  // `done` is called on another thread, when the snapshot file has all that was written before this call.
  virtual void save_snapshot(std::function<void(const Status&)> done) = 0;
  // While the pointer lives, no snapshot walks through a keyspace. Null: one does.
  virtual std::shared_ptr<void> try_snapshot_turn() = 0;
  virtual commands::ReplicationStatus replication_status() const = 0;
  virtual bool has_diverged() const = 0;

  // For one thread. Commands on these slots wait until release_slots(), or for `longest`.
  virtual void hold_slots(const SlotSet& slots, HoldKind kind, Millis longest) = 0;
  virtual void release_slots() = 0;
  // Whether a transaction over several primaries holds one of these. None begins to while hold_slots() has them.
  // For the node's last slots, also whether a transaction may need this shard's decision.
  virtual bool has_locks(const SlotSet& slots) = 0;
};

}  // namespace guccho::migration
