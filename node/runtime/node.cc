// Start, views, the end of the threads; handing the primary role over.
#include "node/runtime/node.h"

#include <unistd.h>

#include <algorithm>
#include <future>

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/base/random.h"
#include "node/commands/permission.h"
#include "node/migration/migration.h"
#include "node/migration/slot_moves.h"
#include "node/net/peer_client.h"
#include "node/net/sockets.h"
#include "node/replication/replication.h"
#include "node/runtime/control/control.h"
#include "node/runtime/listener.h"
#include "node/runtime/router/router.h"

namespace guccho::runtime {

Node::Node(NodeOptions options)
    : options_(std::move(options)),
      worker_count_(static_cast<uint16_t>(options_.config.io_threads)),
      config_(std::make_shared<const config::Config>(options_.config)),
      bus_port_(options_.config.bus_port()),
      directory_(worker_count_),
      log_(worker_count_ + 1) {
  acl::Users users(commands::acl_rules(options_.config));
  if (!options_.config.requirepass.empty()) {
    users.set_default_password(commands::acl_rules(options_.config), options_.config.requirepass);
  }
  put_users(std::move(users));
  run_id_ = random_node_id().str();
  started_ = wall_now();
  const auto config = config_.load();
  const uint16_t count = worker_count_;
  for (uint16_t i = 0; i < count; ++i) {
    workers_.push_back(std::make_unique<Worker>(*this, i, count));
    workers_.back()->set_router(std::make_unique<Router>(*workers_.back()));
    workers_.back()->set_config(config);
  }
  exclusive_ = std::make_unique<ExclusiveSection>(
      count, [this](size_t i) { workers_[i]->wake(); },
      [this](uint64_t nanos) {
        metrics::WorkerStats& stats = workers_[0]->stats();
        stats.exclusive_sections.add();
        stats.exclusive_nanos.add(nanos);
        stats.exclusive_latency.record(nanos);
      });
}

Node::~Node() {
  stop_threads();
}

Status Node::start() {
  const auto config = config_.load();
  if (Status s = data_dir_.open(config->dir, config->cluster_config_file); !s) return s;
  if (net::wants_tls(*config)) {
    if (Status s = reload_tls(); !s) return s;
  }
  if (Status s = load_users(); !s) return s;
  if (Status s = load_cluster_state(); !s) return s;
  if (Status s = open_ports(); !s) return s;
  replication_ = std::make_unique<replication::Replication>(*this);
  migrations_ = std::make_unique<migration::Migrations>(*this);
  slot_moves_ = std::make_unique<migration::SlotMoves>(*this, *migrations_);
  const Result<uint64_t> file_bytes = persistence_.open();
  if (!file_bytes) return fail(file_bytes.error().text);
  if (Status s = control_->begin(); !s) return s;
  for (auto& w : workers_) w->refresh_routes();
  huge_pages_.start();
  sample_statistics();  // what the first clients do counts
  for (auto& w : workers_) w->start();
  replication_->start();
  migrations_->start();
  slot_moves_->start();
  if (*file_bytes <= dataset::kLoadedAtOnce) {
    if (Status s = restore(); !s) return s;
  }
  control_->start();
  run_exclusively([this] {
    for (auto& l : listeners_) l->start(workers_[0]->poller());
  });
  return {};
}

Status Node::load_cluster_state() {
  const auto config = config_.load();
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
  if (!state) {
    return fail("cluster-config-file: '" + data_dir_.file(name) + "': " + state.error().text +
                " (restore the file from a backup, or remove it to start as a new, empty node)");
  }
  log::notice("Node configuration loaded, I'm {}", state->self().view());
  control_ = std::make_unique<Control>(*this, *state);
  return {};
}

Status Node::reload_tls() {
  Result<std::shared_ptr<const net::TlsContexts>> contexts = net::load_tls(*config_.load());
  if (!contexts) return fail(contexts.error().text);
  tls_.store(*contexts);
  return {};
}

// Asks the most advanced replica to take over by a manual failover, which loses no write, and waits for it. The next
// one is asked only when this one refuses, as one does that stops: without an answer it may have begun.
Result<std::string> Node::hand_over_role(Instant deadline, const std::function<bool()>& go_on) {
  std::lock_guard lock(hand_over_mutex_);
  const std::shared_ptr<const cluster::View> v = view_.load();
  if (!v->self().is_primary() || v->self().slot_count == 0) return std::string("nothing to hand over");
  std::vector<const cluster::NodeView*> heirs;
  for (const NodeId& id : synced_replicas()) {
    const cluster::NodeView* n = v->find(id);
    if (!n->has(bus::kFlagFail) && !n->has(bus::kFlagPfail)) heirs.push_back(n);
  }
  if (heirs.empty()) return fail("ERR no replica is in sync");
  std::ranges::sort(heirs, std::greater(), &cluster::NodeView::offset);
  const auto config = config_.load();
  const bool use_tls = config->tls_replication;
  const cluster::NodeView* chosen = nullptr;
  std::string refusal;
  for (const cluster::NodeView* heir : heirs) {
    log::notice("Handing the primary role over to {}", heir->id.view());
    const Result<std::string> answer = net::ask_peer({.ip = heir->ip,
                                                      .port = use_tls ? heir->tls_port : heir->tcp_port,
                                                      .id = heir->id,
                                                      .user = config->masteruser,
                                                      .password = config->masterauth,
                                                      .tls = use_tls ? tls_.load() : nullptr,
                                                      .timeout = Millis(2000)},
                                                     {"CLUSTER", "FAILOVER"});
    if (!answer) return fail("ERR the replica cannot be asked: " + answer.error().text);
    if (answer->starts_with('+')) {
      chosen = heir;
      break;
    }
    refusal = *answer;
  }
  if (chosen == nullptr) return fail("ERR the replica refused: " + refusal);
  while (go_on() && view_.load()->self().is_primary()) {
    if (monotonic_now() >= deadline) return fail("ERR the replica did not take over in time");
    const std::shared_ptr<const cluster::View> now = view_.load();
    const cluster::NodeView* heir = now->find(chosen->id);
    if (heir == nullptr || (!heir->link_up && heir->has(bus::kFlagPfail | bus::kFlagFail))) {
      return fail("ERR the replica is gone");
    }
    if (now->down_reason == cluster::DownReason::kMinority) return fail("ERR no majority is left to elect the replica");
    usleep(5000);  // the view is replaced by the control thread; there is nothing to be woken by
  }
  if (view_.load()->self().is_primary()) return fail("ERR aborted");
  return std::string("handed over to ") + chosen->id.str();
}

void Node::begin_role_hand_over(std::function<void(Result<std::string>)> done) {
  const auto outcome = std::make_shared<Result<std::string>>(std::string());
  const auto work = [this, outcome] {
    *outcome = hand_over_role(monotonic_now() + config()->shutdown_timeout, [this] { return !ending(); });
  };
  const bool begun = hand_over_job_.begin(work, [outcome, done] { done(std::move(*outcome)); });
  if (!begun) done(fail("ERR the primary role is being handed over already, or the node stops or can start no thread"));
}

std::vector<NodeId> Node::synced_replicas() const {
  std::vector<NodeId> out;
  const std::shared_ptr<const cluster::View> v = view_.load();
  for (const commands::ReplicaLink& link : replication_->status().replicas) {
    if (!link.online) continue;
    for (const cluster::NodeView& n : v->nodes) {
      const bool same_address = n.ip == link.ip && (n.tcp_port == link.port || n.tls_port == link.port);
      if (n.is_replica() && n.primary_id == v->self().id && same_address) out.push_back(n.id);
    }
  }
  return out;
}

void Node::stop_threads() {
  ending_.store(true);
  snapshots_.close();
  persistence_.saver().stop();
  if (slot_moves_) slot_moves_->stop();  // needs the workers, as the next one does
  if (migrations_) migrations_->stop();
  hand_over_job_.stop();
  if (control_) control_->stop();
  stopping_.store(true);
  for (auto& w : workers_) w->wake();
  for (auto& w : workers_) w->join();
  if (replication_) replication_->stop();  // sends what the workers wrote
  persistence_.aof().stop();
  huge_pages_.stop();
}

// ---- views ----

// To tools a lone node with keys shows the slots that it will take: `redis-cli --cluster add-node` wants all covered.
std::shared_ptr<const cluster::View> Node::view() const {
  std::shared_ptr<const cluster::View> view = view_.load();
  return view && view->lone && key_count() != 0 ? routes().first->view : view;
}

std::pair<std::shared_ptr<const RouteTable>, uint64_t> Node::routes() const {
  std::lock_guard lock(routes_mutex_);
  return {routes_, routes_version_.load(std::memory_order_relaxed)};
}

Node::ViewChange Node::change_view(std::shared_ptr<const cluster::View> view) {
  const std::shared_ptr<const RouteTable> old = routes().first;
  std::shared_ptr<const RouteTable> fresh = std::make_shared<const RouteTable>(routing::make_routes(view, old.get()));
  const auto swap = [this, view, fresh] {
    log::set_role(fresh->is_primary ? 'M' : 'S');
    {
      std::lock_guard lock(routes_mutex_);
      if (routes_ && !routes_->is_primary && fresh->is_primary && view->self().slot_count > 0) failovers_.fetch_add(1);
      routes_ = fresh;
      routes_version_.fetch_add(1, std::memory_order_release);
    }
    view_.store(view);
    mark_origin(*view);
  };
  // Who was told that a slot is expected here (SETSLOT IMPORTING) sends its keys at once.
  const auto same = [](const cluster::SlotTable::Moving& a, const cluster::SlotTable::Moving& b) {
    return a.slot == b.slot && a.peer == b.peer;
  };
  const bool exclusively =
      old && (old->is_primary != fresh->is_primary || old->served != fresh->served ||
              !std::ranges::equal(old->view->slots->importing, fresh->view->slots->importing, same));
  if (!exclusively) {
    return {.apply = [this, swap, wakes = !old] {
      swap();
      if (!wakes) return;
      for (auto& w : workers_) w->wake();
    }};
  }
  return {.apply =
              [this, swap] {
                swap();
                for (auto& w : workers_) w->refresh_routes();
              },
          .exclusively = true,
          .takes_away = takes_away(*old, *fresh)};
}

void Node::run_exclusively(const std::function<void()>& work) {
  std::promise<void> done;
  exclusive_->request([&] {
    work();
    done.set_value();
  });
  done.get_future().wait();
}

// ---- what workers ask for ----

bool Node::link_to_primary_up() const {
  return replication_->link_up();
}
uint64_t Node::good_replicas() const {
  return replication_->good_replicas();
}
void Node::log_grew() {
  wake_aof();
  if (replication_) replication_->log_grew();
}

bool Node::client_joined() {
  if (clients_.fetch_add(1) < config_.load()->maxclients) return true;
  clients_.fetch_sub(1);
  return false;
}

void Node::feed_monitors(const std::string& line) {
  auto shared = std::make_shared<const std::string>(line);
  for (auto& w : workers_) {
    Worker* worker = w.get();
    worker->post([worker, shared] {
      for (auto& [id, c] : worker->connections()) {
        if (c->kind == commands::SessionKind::kMonitor) c->push_output(*shared);
      }
    });
  }
}

Millis Node::slowest_worker_turn_age() const {
  const uint64_t now = nanos_now();
  uint64_t age = 0;
  for (const auto& w : workers_) age = std::max(age, now - std::min(now, w->last_turn_nanos()));
  return Millis(int64_t(age / 1'000'000));
}

void append_escaped(std::string& out, std::string_view bytes) {
  constexpr char kHex[] = "0123456789abcdef";
  for (const char ch : bytes) {
    switch (ch) {
      case '\\':
        out += "\\\\";
        break;
      case '"':
        out += "\\\"";
        break;
      case '\n':
        out += "\\n";
        break;
      case '\r':
        out += "\\r";
        break;
      case '\t':
        out += "\\t";
        break;
      case '\a':
        out += "\\a";
        break;
      case '\b':
        out += "\\b";
        break;
      default:
        if (ch >= ' ' && ch <= '~') {
          out += ch;
        } else {
          const auto b = static_cast<unsigned char>(ch);
          out += {'\\', 'x', kHex[b >> 4], kHex[b & 15]};
        }
    }
  }
}

}  // namespace guccho::runtime
