// Start, views, and the end of the threads.
#include "node/runtime/node.h"

#include <algorithm>
#include <future>

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/base/random.h"
#include "node/migration/migration.h"
#include "node/migration/slot_moves.h"
#include "node/replication/replication.h"
#include "node/runtime/control/control.h"
#include "node/runtime/router/links/client_ids.h"
#include "node/runtime/router/router.h"
#include "node/runtime/site.h"

namespace guccho::runtime {

Node::Node(NodeOptions options) : options_(std::move(options)) {
  if (options_.config.router_port != 0) state_.clients.begin_ids_after(first_client_id(random_seed()));
  state_.workers.create([](Worker& worker) { return std::make_unique<Router>(worker); });
  state_.memory_keeper.count_workers();
}

Node::~Node() {
  stop_threads();
  slot_moves_.reset();
  migrations_.reset();
  replication_.reset();
  control_.reset();
  state_.workers.destroy();  // their snapshots end in the host's queue
}

Status Node::start() {
  const auto config = state_.config();
  if (Status s = data_dir_.open(config->dir, config->cluster_config_file); !s) return s;
  if (net::wants_tls(*config) || config->live) {
    if (Status s = settings_.reload_tls(); !s) return s;
  }
  if (Status s = users_.load_users(); !s) return s;
  if (Status s = setting_keeper_.load(); !s) return s;
  if (!options_.site_file.empty()) {
    if (Status s = enter_site(data_dir_, *config, options_.site_file); !s) return s;
  }
  if (Status s = load_cluster_state(); !s) return s;
  if (Status s = ports_.open(); !s) return s;
  replication_ = std::make_unique<replication::Replication>(host_);
  migrations_ = std::make_unique<migration::Migrations>(host_);
  slot_moves_ = std::make_unique<migration::SlotMoves>(host_, *migrations_);
  const Result<uint64_t> file_bytes = persistence_.open();
  if (!file_bytes) return fail(file_bytes.error().text);
  if (Status s = control_->begin(); !s) return s;
  tell_core(cluster::FilesFound{persistence_.estimate_history()});
  for (auto& w : state_.workers.all()) w->refresh_routes();
  state_.huge_pages.start();
  state_.memory_keeper.start();
  diagnostics_.sample_statistics();  // what the first clients do counts
  for (auto& w : state_.workers.all()) w->start();
  replication_->start();
  migrations_->start();
  slot_moves_->start();
  if (*file_bytes <= dataset::kLoadedAtOnce) {
    if (Status s = files_.restore(); !s) return s;
  }
  control_->start();
  return {};
}

void Node::accept_clients() {
  control_->wait_for_settings();
  run_exclusively([this] { ports_.start(); });
}

Status Node::load_cluster_state() {
  const auto config = state_.config();
  const std::string& name = config->cluster_config_file;
  if (!data_dir_.exists(name)) {
    const NodeId id = random_node_id();
    log::notice("No cluster configuration found, I'm {}", id.view());
    control_ = std::make_unique<Control>(*this, cluster::PersistedState::fresh(id));
    return {};
  }
  Result<std::string> text = data_dir_.read(name);
  if (!text) return fail("cluster-config-file: cannot read '" + data_dir_.file(name) + "': " + text.error().text);
  std::string own_text;
  if (const std::string own = Control::own_file(name); data_dir_.exists(own)) {
    Result<std::string> own_read = data_dir_.read(own);
    if (!own_read) return fail("cannot read '" + data_dir_.file(own) + "': " + own_read.error().text);
    own_text = *own_read;
  }
  // An empty file is what redis-server leaves when it dies before its first save.
  if (text->empty() && own_text.empty()) {
    control_ = std::make_unique<Control>(*this, cluster::PersistedState::fresh(random_node_id()));
    return {};
  }
  Result<cluster::PersistedState> state = cluster::PersistedState::parse(*text, own_text);
  if (!state && cluster::PersistedState::parse(*text, "")) {
    return fail("'" + data_dir_.file(Control::own_file(name)) + "': " + state.error().text +
                " (remove only this file: the node keeps its ID and its data, and asks its peers for the rest)");
  }
  if (!state) {
    return fail("cluster-config-file: '" + data_dir_.file(name) + "': " + state.error().text +
                " (restore the file from a backup, or remove it to start as a new, empty node)");
  }
  log::notice("Node configuration loaded, I'm {}", state->self().view());
  control_ = std::make_unique<Control>(*this, *state);
  return {};
}

void Node::run() {
  shutdown_.wait();
  stop_threads();
  log::notice("Guccho has finished its shutdown.");
}

void Node::stop_threads() {
  state_.shutdown.end(ShutdownState::Phase::kEnding);
  ports_.close();
  set_aside_commands_.stop();
  host_.snapshots().close();
  persistence_.saver().stop();
  if (slot_moves_) slot_moves_->stop();  // needs the workers, as the next one does
  if (migrations_) migrations_->stop();
  hand_over_.stop();
  if (control_) control_->stop();
  state_.shutdown.end(ShutdownState::Phase::kStopping);
  state_.workers.wake_all();
  for (auto& w : state_.workers.all()) w->join();
  setting_keeper_.stop();
  if (replication_) replication_->stop();  // sends what the workers wrote
  persistence_.aof().stop();
  state_.huge_pages.stop();
  state_.memory_keeper.stop();
}

// ---- views ----

Node::ViewChange Node::change_view(std::shared_ptr<const cluster::View> view) {
  const std::shared_ptr<const RouteTable> old = state_.routes.current().first;
  std::shared_ptr<const RouteTable> fresh = std::make_shared<const RouteTable>(routing::make_routes(view, old.get()));
  const auto swap = [this, view, fresh] {
    log::set_role(fresh->is_primary ? 'M' : 'S');
    state_.take_role(*view, *fresh);
    const auto before = state_.routes.view();
    state_.routes.publish(view, fresh);
    if (!before || before->primary_keeps_roster() != view->primary_keeps_roster()) replication().look_at_view();
    files_.mark_origin(*view);
  };
  // Who was told that a slot is expected here (SETSLOT IMPORTING) sends its keys at once.
  const auto same = [](const cluster::SlotTable::Moving& a, const cluster::SlotTable::Moving& b) {
    return a.slot == b.slot && a.peer == b.peer;
  };
  const bool exclusively =
      old && (old->is_primary != fresh->is_primary || old->served != fresh->served || state_.is_epoch_record_due(*view) ||
              !std::ranges::equal(old->view->slots->importing, fresh->view->slots->importing, same));
  if (!exclusively) {
    return {.apply = [this, swap, wakes = !old || old->view->forgotten != view->forgotten] {
      swap();
      if (wakes) state_.workers.wake_all();
    }};
  }
  return {.apply =
              [this, swap, view, fresh] {
                if (!(state_.locked_slots() -= fresh->owned).empty()) state_.undo_all_tentative();
                state_.locks.commit_times.note_new_slots(monotonic_now());
                swap();
                for (auto& w : state_.workers.all()) w->refresh_routes();
                state_.log_epoch(*view);
                state_.log_summary(state_.workers.at(0));
              },
          .exclusively = true,
          .takes_away = takes_away(*old, *fresh)};
}

void Node::run_exclusively(const std::function<void()>& work) {
  std::promise<void> done;
  state_.exclusive.request([&] {
    work();
    done.set_value();
  });
  done.get_future().wait();
}

// ---- for workers and commands ----

void Node::tell_core(cluster::Event event) {
  control_->post(std::move(event));
}

void Node::submit_together(std::vector<CoreRequest> requests) {
  control_->submit_together(std::move(requests));
}

void Node::log_grew() {
  persistence_.aof().log_grew();
  if (replication_) replication_->log_grew();
}

bool Node::link_to_primary_up() const {
  return replication_->link_up();
}

uint64_t Node::good_replicas() const {
  return replication_->good_replicas();
}

uint64_t Node::replica_buffer_bytes() const {
  return replication_->buffer_bytes();
}

void Node::client_gone(uint64_t client, bool waited) {
  if (waited) replication_->forget_waiter(client);
  slot_moves_->connection_closed(client);
}

void Node::keys_removed() {
  if (slot_moves_) slot_moves_->keys_removed();
}

uint64_t Node::next_random() {
  thread_local Rng generator(random_seed());
  return generator.next();
}

Micros Node::wall_clock() {
  return wall_micros();
}

}  // namespace guccho::runtime
