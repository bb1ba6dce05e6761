// The control thread's loop and the performance of the core's effects.
#include "node/runtime/control/control.h"

#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <tuple>

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/net/sockets.h"
#include "node/replication/replication.h"
#include "node/runtime/control/cluster_config.h"
#include "node/runtime/control/control_guard.h"
#include "node/runtime/control/control_link.h"
#include "node/runtime/control/control_publish.h"
#include "node/runtime/control/control_settings.h"
#include "node/runtime/node.h"

namespace guccho::runtime {
namespace {

constexpr Millis kTickPeriod(100);
// While writes are paused for a manual failover, the replica must learn the final offset soon.
constexpr Millis kFailoverPeriod(2);

bool is_from_outside(const cluster::Event& event) {
  return std::holds_alternative<cluster::MessageReceived>(event) ||
         std::holds_alternative<cluster::ClientRequest>(event);
}

// The slot of a SETSLOT. Tools send thousands of them, one after the other.
std::optional<Slot> only_slot_of(const cluster::Request& request) {
  const auto slot_of = [](const auto& r) -> std::optional<Slot> {
    if constexpr (requires { r.slot; }) return r.slot;
    return std::nullopt;
  };
  return std::visit(slot_of, request);
}

}  // namespace

Control::Control(Node& node, const cluster::PersistedState& persisted)
    : node_(node),
      member_(cluster_config_of(*node.state().config(), node.bus_port(), node.state().may_be_lone), persisted,
              Rng(random_seed())),
      state_writer_(node.data_dir().file(node.state().config()->cluster_config_file),
                    node.data_dir().file(own_file(node.state().config()->cluster_config_file))),
      publisher_(std::make_unique<Publisher>(*this, node.state())),
      guard_(std::make_unique<Guard>(*this, node.state())),
      sharing_(std::make_unique<Sharing>(*this, node.state())) {
  for (Wakeup* wakeup : {&wakeup_, &node.state().bus_outbox.wakeup(), &node.state().shared_settings.wakeup()})
    poller_.add(wakeup->fd(), EPOLLIN, *wakeup);
}

Control::~Control() {
  stop();
}

Status Control::listen() {
  const auto config = node_.state().config();
  Result<std::vector<int>> fds = net::listen_tcp(*config, node_.bus_port());
  if (!fds) return fail("cluster bus: " + fds.error().text);
  for (const int fd : *fds) ports_.emplace_back(std::make_unique<BusPort>(*this, fd))->start(poller_);
  return {};
}

Status Control::begin() {
  last_tick_ = monotonic_now();
  step(cluster::Tick{});
  check_disk();
  return claim_saved_;
}

void Control::start() {
  guard_->review();
  sharing_->begin();
  thread_ = std::thread([this] { run(); });
}

void Control::wait_for_settings() const {
  sharing_->wait_until_informed();
}

void Control::stop() {
  if (!thread_.joinable()) return;
  stopping_.store(true);
  wakeup_.notify();
  thread_.join();
  for (auto& [id, done] : waiting_)
    done(cluster::refuse(cluster::Refusal::Kind::kStopping, "ERR The node is shutting down"), false);
  waiting_.clear();
}

void Control::run() {
  while (!stopping_.load()) {
    const Instant now = monotonic_now();
    Instant due = last_tick_ + (now < watch_until_ ? kFailoverPeriod : kTickPeriod);
    if (wake_at_) due = std::min(due, *wake_at_);
    const auto wait =
        publisher_->has_work() ? Millis(0) : std::clamp(std::chrono::ceil<Millis>(due - now), Millis(0), kTickPeriod);
    node_.state().notice_absence();  // the last turn may have waited for the disk
    node_.state().fence.control_sleeps_until(now + wait);
    poller_.wait_then(wait, [this] {
      node_.state().notice_absence();
      const Instant woken = monotonic_now();
      node_.state().fence.control_sleeps_until(woken);
      publisher_->begin_turn(woken);
    });
    if (awaited_) go_on();
    publisher_->end_turn();
    take_posted();
    sharing_->end_turn();
    const Instant after = monotonic_now();
    if (after >= due) {
      last_tick_ = after;
      wake_at_.reset();
      report_node_state();
      step(cluster::Tick{});
      close_silent_links();
      close_plain_links();
      guard_->review();
      publish_links();
      node_.diagnostics().sample_statistics();
      (void)node_.completeness().reasons();
    }
    closed_.clear();
  }
}

void Control::submit(cluster::Request request, Done done) {
  {
    std::lock_guard lock(mutex_);
    requests_.push_back({std::move(request), std::move(done)});
  }
  wakeup_.notify();
}

void Control::submit_together(std::vector<std::pair<cluster::Request, Done>> requests) {
  {
    std::lock_guard lock(mutex_);
    for (auto& [request, done] : requests) requests_.push_back({std::move(request), std::move(done)});
  }
  wakeup_.notify();
}

void Control::post(cluster::Event event) {
  {
    std::lock_guard lock(mutex_);
    events_.push_back(std::move(event));
  }
  wakeup_.notify();
}

void Control::take_posted() {
  std::vector<Request> requests;
  std::vector<cluster::Event> events;
  {
    std::lock_guard lock(mutex_);
    requests.swap(requests_);
    events.swap(events_);
  }
  take_resolved();
  for (const cluster::Event& e : events) step(e);
  for (Request& r : requests) {
    report_fitness();
    // What the others do depends on the data.
    if (node_.files().is_restoring() && !std::holds_alternative<cluster::request::Meet>(r.request)) {
      r.done(cluster::refuse(cluster::Refusal::Kind::kLoading, "LOADING Redis is loading the dataset in memory"),
             false);
      continue;
    }
    check_disk();
    // Answers may depend on whether slots are empty.
    if (const std::optional<Slot> slot = only_slot_of(r.request)) {
      node_.state().workers.keys_in_slot(*slot) > 0 ? reported_non_empty_.insert(*slot)
                                                    : reported_non_empty_.erase(*slot);
    } else {
      reported_non_empty_ = node_.state().workers.non_empty_slots();
    }
    step(cluster::DatasetStatus{reported_non_empty_,
                                reported_databases_ = node_.state().workers.uses_other_databases()});
    if (std::holds_alternative<cluster::request::Failover>(r.request)) {
      watch_until_ = monotonic_now() + member_.config().manual_failover_timeout;
    }
    if (const auto* meet = std::get_if<cluster::request::Meet>(&r.request)) guard_->note_order(*meet);
    const cluster::RequestId id(next_request_++);
    waiting_[id.value] = std::move(r.done);
    step(cluster::ClientRequest{.id = id, .request = std::move(r.request)});
  }
}

void Control::report_fitness() {
  const cluster::Fitness fitness{.files_fail = node_.persistence().refuses_writes(*node_.state().config()),
                                 .stopping = node_.state().shutdown.is_requested(),
                                 .is_stalled = node_.replication().is_stalled()};
  if (std::exchange(reported_fitness_, fitness) != fitness) step(fitness);
}

void Control::report_node_state() {
  const SlotSet non_empty = node_.state().workers.non_empty_slots();
  const bool databases = node_.state().workers.uses_other_databases();
  if (non_empty != reported_non_empty_ || databases != reported_databases_) {
    reported_non_empty_ = non_empty;
    reported_databases_ = databases;
    step(cluster::DatasetStatus{non_empty, databases});
  }
  report_fitness();
  if (cluster::LightMessages report = publisher_->take_report(); report != cluster::LightMessages())
    step(std::move(report));
  cluster::ReplicationStatus status = node_.replication().status_event();
  status.writes_stopped = writes_stopped_;
  step(std::move(status));
}

// Carrying out effects may cause events (a link breaks while it is written to); they wait until the step is done, since
// effects of one step must all be carried out before those of the next.
void Control::step(cluster::Event event) {
  due_.push_back(std::move(event));
  if (!stepping_) run_due();
}

// What a lone node does with a stranger depends on whether it has keys. So no write is acknowledged between this look
// and the core's decision.
void Control::count_keys_exactly() {
  show_loss_pending(true);
  node_.run_exclusively([this] {
    reported_non_empty_ = node_.state().workers.non_empty_slots();
    reported_databases_ = node_.state().workers.uses_other_databases();
  });
  counting_keys_ = true;
  carry_out(
      member_.step(monotonic_now(), wall_now(), cluster::DatasetStatus{reported_non_empty_, reported_databases_}));
  counting_keys_ = false;
}

void Control::run_due() {
  stepping_ = true;
  while (!due_.empty() && claim_saved_) {
    const cluster::Event next = std::move(due_.front());
    due_.pop_front();
    if (const auto* failed = std::get_if<cluster::LinkFailed>(&next))
      sharing_->note_unreachable(member_.target_of(failed->link));
    const bool may_end_loneness = member_.view()->lone && is_from_outside(next);
    if (may_end_loneness) count_keys_exactly();
    carry_out(member_.step(monotonic_now(), wall_now(), next));
    if (may_end_loneness) update_loss();
  }
  stepping_ = false;
}

void Control::carry_out(cluster::Effects effects) {
  if (effects.wake_at && (!wake_at_ || *effects.wake_at < *wake_at_)) wake_at_ = effects.wake_at;
  carry_out(effects.immediate);
  Result<cluster::Persisted> receipt = save(effects.persist);
  if (!receipt) {
    disk_failed_.store(true);
    if (const auto harmless = effects.after_persist.without_disk()) {
      due_.emplace_front(cluster::DiskStatus{receipt.error().text});
      return carry_out(*harmless);
    }
    log::warning("StateNotSaved: {}. This node is silent until what it has just claimed is on disk.",
                 receipt.error().text);
  }
  // To the others and to our clients this is a disk that takes long.
  while (!receipt) {
    const bool starting = node_.state().view() == nullptr;
    if (starting || stopping_.load()) {
      claim_saved_ = fail(receipt.error().text);
      return;
    }
    std::this_thread::sleep_for(kTickPeriod);
    receipt = save(effects.persist);
  }
  if (!effects.persist.empty() && disk_failed_.exchange(false)) due_.emplace_front(cluster::DiskStatus{});
  carry_out(std::move(effects.after_persist).redeem(*receipt));
}

Result<cluster::Persisted> Control::save(const cluster::PersistGroup& files) {
  const Micros period = std::max(member_.config().node_timeout / 4, Millis(1));
  return state_writer_.write(files, period, [this](Micros waited) { carry_out(member_.signs_of_life(waited)); });
}

// The core cannot take a request back, but it can refuse one.
void Control::check_disk() {
  if (disk_failed_.load()) return;
  const Status writable = state_writer_.check();
  if (writable) return;
  disk_failed_.store(true);
  step(cluster::DiskStatus{writable.error().text});
}

// One overload for each effect.
struct Control::Performer {
  Control& c;

  void operator()(const cluster::SendMessage& e) {
    const auto it = c.links_.find(e.link.value);
    if (it == c.links_.end()) return;
    if (std::holds_alternative<bus::PublishBody>(e.message->body)) 
      return c.publisher_->queue_whole(*it->second, *e.message);
    it->second->queue(*e.message);
    c.queued_.push_back(it->second.get());
  }
  void operator()(const cluster::OpenLink& e) { c.open_link(e); }
  void operator()(const cluster::CloseLink& e) { c.close_link(e.link); }
  void operator()(const cluster::Reply& e) {
    const auto it = c.waiting_.find(e.request.value);
    if (it == c.waiting_.end()) return;
    const Done done = std::move(it->second);
    c.waiting_.erase(it);
    done(e.result, e.integer);
  }
  void operator()(const cluster::PublishView& e) {
    const auto publish = [this_ = &c, view = e.view] { this_->publish(view); };
    // The data must be whole before the first write is taken.
    e.view->self().is_primary() ? c.promote(publish) : publish();
  }
  void operator()(const cluster::SetReplicaOf& e) {
    c.following_ = e.primary;
    c.node_.replication().follow(e.primary);
  }
  void operator()(const cluster::PromoteSelf& e) {
    log::notice("Becoming a primary: {}", e.reason);
    c.following_ = NodeId();
    // The failover ends when the old primary follows, which takes a few round trips.
    c.watch_until_ = std::min(c.watch_until_, monotonic_now() + kTickPeriod);
    c.promote([] {});
  }
  void operator()(const cluster::FlushData&) {
    c.promote([this_ = &c, &node = c.node_] {
      this_->in_section([&node] { node.files().flush_and_log(); }, [&node] { node.replication().begin_root(); });
    });
  }
  void operator()(const cluster::DropKeysInSlots& e) {
    Node& node = c.node_;
    c.in_section([&node, e] { node.files().drop_keys(e.slots, e.proof); }, [&node] { node.log_grew(); });
  }
  void operator()(const cluster::PauseWrites& e) {
    const auto pause = [&node = c.node_, until = e.until] { node.state().pauses.pause_for_failover(until); };
    // Inside the exclusive section no write is under way, so the offset reported next is final.
    c.in_section(pause, [this_ = &c, until = e.until] {
      this_->writes_stopped_ = true;
      this_->watch_until_ = until;
      cluster::ReplicationStatus status = this_->node_.replication().status_event();
      status.writes_stopped = true;
      this_->step(std::move(status));
    });
  }
  void operator()(const cluster::ResumeWrites&) {
    c.node_.state().pauses.pause_for_failover(Instant());
    c.node_.state().workers.wake_all();
    c.writes_stopped_ = false;
    c.watch_until_ = Instant();
  }
  void operator()(const cluster::PresenceConfirmed& e) {
    c.node_.state().fence.confirm(e.number);
    c.node_.state().workers.wake_all();
  }
  void operator()(const cluster::ServeUntil& e) {
    if (c.node_.state().fence.set_lease(e.until)) c.node_.state().workers.wake_all();
  }
  void operator()(const cluster::DeliverPublish& e) {
    c.node_.state().channels.deliver_from_cluster(
        {e.sharded ? pubsub::Message::Kind::kShard : pubsub::Message::Kind::kPlain, e.channel, e.message}, false);
  }
  void operator()(const cluster::UseLightFrames& e) { c.publisher_->open(e.link); }
  void operator()(const cluster::LogLine& e) {
    switch (e.level) {
      case cluster::LogLevel::kDebug:
        return log::debug("{}", e.text);
      case cluster::LogLevel::kVerbose:
        return log::verbose("{}", e.text);
      case cluster::LogLevel::kNotice:
        return log::notice("{}", e.text);
      case cluster::LogLevel::kWarning:
        return log::warning("{}", e.text);
    }
  }
  void operator()(const cluster::Count& e) {
    std::lock_guard lock(c.counters_mutex_);
    c.counters_[e.name] += e.by;
  }
};

void Control::carry_out(const std::vector<cluster::Effect>& effects) {
  for (const cluster::Effect& e : effects) awaited_ ? put_off(e) : carry_out(e);
  send_queued();
}

// Messages that follow each other share a write. After the loss of a zone, one step has hundreds for each node.
void Control::send_queued() {
  for (Link* link : std::exchange(queued_, {})) link->send_queued();
}

void Control::carry_out(const cluster::Effect& effect) {
  if (!std::holds_alternative<cluster::SendMessage>(effect)) send_queued();
  std::visit(Performer{*this}, effect);
}

uint64_t Control::counter(const std::string& name) const {
  std::lock_guard lock(counters_mutex_);
  const auto it = counters_.find(name);
  return it == counters_.end() ? 0 : it->second;
}

void Control::publish_links() {
  if (!std::exchange(links_changed_, false)) return;
  std::vector<commands::ClusterLink> fresh;
  fresh.reserve(links_.size());
  for (const auto& [id, link] : links_) {
    // As in Redis, an inbound link is listed once its first message has named its node.
    if (const commands::ClusterLink shown = link->describe(); !shown.node.is_null()) fresh.push_back(shown);
    links_changed_ |= link->unsent() != 0;
  }
  std::lock_guard lock(published_mutex_);
  published_links_ = std::move(fresh);
}

std::vector<commands::ClusterLink> Control::links() const {
  std::unique_lock lock(published_mutex_);
  std::vector<commands::ClusterLink> links = published_links_;
  lock.unlock();
  // Both directions of a peer side by side, outbound first, as redis-server lists them: clients pair them by position.
  std::ranges::sort(links, {},
                    [](const commands::ClusterLink& link) { return std::tuple(link.node.view(), link.inbound); });
  return links;
}

// The core goes on meanwhile; it closes the link if the answer takes too long.
void Control::resolve(const cluster::OpenLink& request) {
  if (!resolver_) {
    resolver_.emplace([this](uint64_t link, Result<std::string> ip) {
      {
        std::lock_guard lock(mutex_);
        resolved_.emplace_back(link, std::move(ip));
      }
      wakeup_.notify();
    });
  }
  if (!resolver_->ask(request.link.value, request.hostname)) return post(cluster::LinkFailed{.link = request.link});
  resolving_[request.link.value] = request;
}

void Control::take_resolved() {
  std::vector<std::pair<uint64_t, Result<std::string>>> resolved;
  {
    std::lock_guard lock(mutex_);
    resolved.swap(resolved_);
  }
  for (const auto& [link, ip] : resolved) {
    const auto it = resolving_.find(link);
    if (it == resolving_.end()) continue;
    cluster::OpenLink request = std::move(it->second);
    resolving_.erase(it);
    if (ip) {
      log::verbose("Node {} is looked for at {}", request.hostname, *ip);
      request.ip = *ip;
      request.hostname.clear();
      open_link(request);
    } else {
      log::verbose("{}", ip.error().text);
      step(cluster::LinkFailed{.link = request.link});
    }
  }
}

void Control::open_link(const cluster::OpenLink& request) {
  if (!request.hostname.empty()) return resolve(request);
  const auto config = node_.state().config();
  Result<int> fd = net::connect_tcp(request.ip, request.bus_port, config->bind_source_addr);
  if (!fd) {
    const bool refused = errno == ECONNREFUSED;
    post(cluster::LinkFailed{.link = request.link, .refused = refused});
    return;
  }
  net::set_no_delay(*fd);
  // In a large cluster most links are idle, and a firewall must not forget them.
  constexpr config::Seconds kLongestIdleTime{30};
  net::set_keepalive(*fd, std::min(config->tcp_keepalive, kLongestIdleTime));
  links_[request.link.value] = std::make_unique<Link>(*this, request.link, guard_->dial(*fd, request),
                                                      guard::Address{request.ip, request.bus_port});
  link_count_.set(links_.size());
  links_changed_ = true;
}

void Control::close_link(cluster::LinkId id) {
  if (resolving_.erase(id.value) > 0) resolver_->drop(id.value);
  const auto it = links_.find(id.value);
  if (it == links_.end()) return;
  silent_.erase(id.value);
  publisher_->close(id);
  sharing_->close(id);
  it->second->close();
  closed_.push_back(std::move(it->second));
  links_.erase(it);
  link_count_.set(links_.size());
  links_changed_ = true;
}

// The link ended by itself: forget it, then tell the core.
void Control::lose(cluster::LinkId id, cluster::Event event) {
  close_link(id);
  step(std::move(event));
}

}  // namespace guccho::runtime
