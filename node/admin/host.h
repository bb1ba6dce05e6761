// What the admin service needs of the node; implemented by the runtime. No gRPC types, so that only this folder needs
// them.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/base/result.h"
#include "node/base/types.h"
#include "node/cluster/events.h"
#include "node/cluster/refusal.h"
#include "node/cluster/view.h"
#include "node/metrics/snapshot.h"
#include "node/base/archiver_report.h"

namespace guccho::admin {

enum class ReplicationLink : uint8_t { kNone, kConnecting, kSyncing, kUp };

// Slots with their keys, to be moved to another node.
struct MigrationOrder {
  std::string id;
  SlotSet slots;
  NodeId target;
  uint64_t bytes_per_second = 0;  // 0: no limit
};
struct MigrationFacts {
  enum class State : uint8_t { kUnknown, kRunning, kDone, kEndedEarly };
  std::string id;
  NodeId target;
  State state = State::kUnknown;
  uint32_t slots_moved = 0;
  uint32_t slots_total = 0;
  uint64_t keys_moved = 0;
  uint64_t bytes_moved = 0;
  std::string reason;
  std::string waits_for = {};  // empty: it does not wait
};

// What a node says about itself beyond its view of the cluster.
struct StatusFacts {
  std::shared_ptr<const cluster::View> view;  // null while the node starts
  std::string version;
  std::string incarnation;  // of this process: boot id, process id, start time
  std::string instance;     // what the world that runs the node calls this run; may be empty
  std::string shard_id;
  bool loading = false;
  uint64_t keys = 0;
  uint64_t expiring_keys = 0;
  uint64_t used_memory = 0;
  uint64_t memory_limit = 0;  // of its container; 0: none
  uint64_t maxmemory = 0;
  bool evicts_any_key = false;
  uint64_t data_bytes = 0;
  uint64_t data_limit = 0;  // 0: none
  uint64_t evictable_keys = 0;
  std::vector<uint64_t> slot_bytes;  // for each slot that it owns in `view`, ascending
  uint64_t foreign_keys = 0;         // of a primary: in slots that another node owns
  std::string_view persistence;      // "none", "snapshot" or "log"
  std::string hash_seed_digest;
  std::vector<std::string> set_by_clients;
  std::vector<NodeId> settings_differ_from;
  UnixMillis clock{};
  ReplOffset offset{};
  ReplicationLink link = ReplicationLink::kNone;
  bool in_sync = false;                  // true for a primary
  std::vector<NodeId> in_sync_replicas;  // of a primary
  bool draining = false;
  std::string persistence_error;
  std::vector<metrics::SetAsideFile> set_aside;
  timelines::TimelineHistory history;
  std::string sync_error;
  std::string live_settings;  // their digest; empty: none
  std::string_view intake;    // as NodeStatus.intake
  std::optional<Millis> follow_lag;
  std::optional<Millis> archive_age;
  std::vector<ArchiverReport> archivers;
  std::vector<metrics::IncompleteReason> incomplete;
  std::vector<std::string_view> cross_slot_commands;
  MigrationFacts migration;  // the one that runs, or the last one
};

// All calls come from the service's threads, several at once.
class AdminHost {
 public:
  // Called once, from any thread, possibly before the call that was given it returns. Success carries the reply's text.
  using Done = std::function<void(Result<std::string>)>;

  virtual ~AdminHost() = default;

  virtual StatusFacts status() = 0;
  // To the member core. `done` is called as a Done is.
  virtual void submit(cluster::Request request, std::function<void(const cluster::Answer&)> done) = 0;
  virtual std::vector<std::pair<std::string, std::string>> config_get(std::span<const std::string_view> patterns) = 0;
  // CONFIG SET of all pairs, then CONFIG REWRITE if asked for.
  virtual void config_set(std::vector<std::pair<std::string, std::string>> pairs, bool rewrite, Done done) = 0;
  // Reads the files of the tls-* directives again.
  virtual void reload_certificates(Done done) = 0;
  // Both in the form of live-settings-file. Empty: the node has none.
  virtual std::string live_settings() = 0;
  virtual void set_live_settings(const std::string& text, bool only_check, Done done) = 0;
  // Answers when it is recorded; `migration` tells how it goes.
  virtual void migrate(MigrationOrder order, Done done) = 0;
  virtual MigrationFacts migration(const std::string& id) = 0;
  // Succeeds also for a migration that is unknown, has ended or is past its switch.
  virtual void cancel_migration(const std::string& id, Done done) = 0;
  // Hands the primary role to an in-sync replica if there is one; the node goes on serving.
  virtual void drain(Done done) = 0;
  // Begins to stop and returns; the process ends afterwards. `hand_over`: as SIGTERM does.
  virtual void shutdown(bool hand_over) = 0;
};

}  // namespace guccho::admin
