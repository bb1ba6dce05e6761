// The node: it owns the workers, the other threads and their shared state, and starts and stops them in order.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>

#include "node/base/result.h"
#include "node/cluster/view.h"
#include "node/config/config.h"
#include "node/files/data_dir.h"
#include "node/persistence/persistence.h"
#include "node/runtime/cluster_commands.h"
#include "node/runtime/completeness.h"
#include "node/runtime/data.h"
#include "node/runtime/diagnostics.h"
#include "node/runtime/hand_over.h"
#include "node/runtime/host.h"
#include "node/runtime/ports.h"
#include "node/runtime/replica_commands.h"
#include "node/runtime/sessions.h"
#include "node/runtime/set_aside_commands.h"
#include "node/runtime/settings.h"
#include "node/runtime/sharing/setting_keeper.h"
#include "node/runtime/shutdown.h"
#include "node/runtime/users.h"
#include "node/runtime/worker/worker.h"

namespace guccho::migration {
class Migrations;
class SlotMoves;
}  // namespace guccho::migration
namespace guccho::replication {
class Replication;
}

namespace guccho::runtime {

class Control;

struct NodeOptions {
  config::Config config;
  config::Config base;      // the same without its live settings
  config::Config defaults;  // of this machine, for CONFIG REWRITE
  std::string config_file;  // absolute; empty: started without one
  std::string executable;
  std::string site_file;  // see site.h; empty: the node runs in no pod of the operator
  bool notifies = false;  // systemd is told when the node serves
};

class Node final : public WorkerHost, private commands::SystemHost {
 public:
  explicit Node(NodeOptions options);
  ~Node() override;

  // Locks the data directory, loads the cluster state, opens all ports. The error is one line: what, where, what to do.
  Status start();
  // Until this call, clients wait in the ports' backlogs. So a reply shows that the other services are open too.
  // It first waits a moment for the settings and users that this node has missed.
  void accept_clients();
  // Returns when the node has stopped.
  void run();

  // ---- parts ----
  const NodeOptions& options() const { return options_; }
  NodeState& state() { return state_; }
  Host& host() { return host_; }
  files::DataDir& data_dir() { return data_dir_; }
  persistence::Persistence& persistence() { return persistence_; }
  Control& control() { return *control_; }
  replication::Replication& replication() { return *replication_; }
  migration::SlotMoves& slot_moves() { return *slot_moves_; }
  migration::Migrations& migrations() { return *migrations_; }
  Shutdown& shutdown() { return shutdown_; }
  HandOver& hand_over() { return hand_over_; }
  Settings& settings() { return settings_; }
  Users& users() { return users_; }
  SettingKeeper& setting_keeper() { return setting_keeper_; }
  Sessions& sessions() { return sessions_; }
  Completeness& completeness() { return completeness_; }
  Diagnostics& diagnostics() { return diagnostics_; }
  DataFiles& files() { return files_; }
  Ports& ports() { return ports_; }
  ReplicaCommands& replica_commands() { return replica_commands_; }
  // Where the bus was opened at the start.
  uint16_t bus_port() const { return options_.config.bus_port(); }

  // How the control thread puts a view in force.
  struct ViewChange {
    std::function<void()> apply;
    bool exclusively = false;  // in the exclusive section, as roles or ownership changed
    bool takes_away = false;   // the node may do less by it than before
  };
  ViewChange change_view(std::shared_ptr<const cluster::View> view);
  // Runs work in the exclusive section and waits for its end. Not from a worker's thread.
  void run_exclusively(const std::function<void()>& work);

  // ---- WorkerHost ----
  const commands::Host& commands() override { return commands_; }
  metrics::Snapshot measure() override { return diagnostics_.measure(); }
  void tell_core(cluster::Event event) override;
  void submit_together(std::vector<CoreRequest> requests) override;
  void log_grew() override;
  bool link_to_primary_up() const override;
  uint64_t good_replicas() const override;
  uint64_t replica_buffer_bytes() const override;
  void client_gone(uint64_t client, bool waited) override;
  void keys_removed() override;
  FileTrouble file_trouble(const config::Config& config) const override {
    return {.refuses_writes = persistence_.refuses_writes(config), .congested = persistence_.aof().is_congested()};
  }
  std::string file_refusal() const override { return persistence_.refusal(); }
  const persistence::ReplyGate& aof_gate() const override { return persistence_.aof().gate(); }
  void watch_files() override { persistence_.watch(); }
  void begin_save() override { persistence_.saver().save(persistence::Saver::Reason::kOwn); }
  Status sync_aof() override { return persistence_.sync_aof(); }

 private:
  uint64_t next_random() override;
  Micros wall_clock() override;
  Status load_cluster_state();
  void stop_threads();

  const NodeOptions options_;
  files::DataDir data_dir_;
  NodeState state_{options_.config, *this};
  Host host_{*this, state_};
  persistence::Persistence persistence_{host_};
  std::unique_ptr<Control> control_;
  std::unique_ptr<replication::Replication> replication_;
  std::unique_ptr<migration::Migrations> migrations_;
  std::unique_ptr<migration::SlotMoves> slot_moves_;

  Shutdown shutdown_{*this, state_};
  HandOver hand_over_{*this, state_};
  Settings settings_{*this, state_};
  Users users_{*this, state_};
  SettingKeeper setting_keeper_{*this, state_};
  Sessions sessions_{*this, state_};
  Completeness completeness_{*this};
  Diagnostics diagnostics_{*this, state_};
  DataFiles files_{*this, state_};
  SetAsideCommands set_aside_commands_{*this};
  Ports ports_{*this, state_};
  ClusterCommands cluster_commands_{*this, state_};
  ReplicaCommands replica_commands_{*this, state_};
  const commands::Host commands_{.cluster = cluster_commands_,
                                 .config = settings_,
                                 .diagnostics = diagnostics_,
                                 .data = state_.workers,
                                 .clients = sessions_,
                                 .messages = state_.channels,
                                 .replicas = replica_commands_,
                                 .files = files_,
                                 .set_aside = set_aside_commands_,
                                 .process = shutdown_,
                                 .acl = users_,
                                 .system = *this,
                                 .command_logs = state_.command_logs,
                                 .scripts = state_.scripts,
                                 .functions = state_.functions,
                                 .busy_scripts = state_.busy_scripts,
                                 .intake = state_.intake,
                                 .search = state_.search};
};

}  // namespace guccho::runtime
