// The control thread: drives the member core with time, bus messages and requests, and carries out its effects. It owns
// the bus port and all bus links, and writes nodes.conf. Workers never wait for it, nor it for them for long.
#pragma once

#include <array>
#include <atomic>
#include <cstdint>
#include <deque>
#include <functional>
#include <future>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <thread>
#include <unordered_map>
#include <utility>
#include <vector>

#include "node/base/result.h"
#include "node/bus/codec.h"
#include "node/cluster/member.h"
#include "node/commands/host.h"
#include "node/metrics/counter.h"
#include "node/net/poller.h"
#include "node/net/resolver.h"
#include "node/net/stream.h"
#include "node/resp/buffer.h"
#include "node/runtime/control/state_writer.h"

namespace guccho::runtime {

class Node;

class Control {
 public:
  // The name of our own file beside nodes.conf.
  static std::string own_file(const std::string& cluster_config_file) { return cluster_config_file + ".guccho"; }

  Control(Node& node, const cluster::PersistedState& persisted);
  ~Control();

  Status listen();
  // Takes the first step on the caller's thread, so that identity and view exist before the node serves.
  Status begin();
  void start();
  void stop();
  // Another thread, after start(). Returns when the node has the settings that it has missed, or can expect none.
  void wait_for_settings() const;

  // `done` runs on the control thread, exactly once (with an error when the node stops first).
  using Done = std::function<void(const cluster::Answer& result, bool integer)>;
  void submit(cluster::Request request, Done done);
  // Likewise, with nobody else's in between.
  void submit_together(std::vector<std::pair<cluster::Request, Done>> requests);
  // Any thread.
  void post(cluster::Event event);

  // Messages refused by the decoder, by bus::Reject. Any thread.
  uint64_t rejected(bus::Reject reason) const { return rejected_[static_cast<size_t>(reason)].value(); }
  // The last attempt to write the cluster state failed.
  bool disk_failed() const { return disk_failed_.load(); }
  uint64_t link_count() const { return link_count_.value(); }
  uint64_t links_over_limit() const { return links_over_limit_.value(); }
  uint64_t counter(const std::string& name) const;
  // The bus connections as of the last tick.
  std::vector<commands::ClusterLink> links() const;

 private:
  class Link;
  class BusPort;
  class Publisher;
  class Guard;
  class Sharing;
  friend class Link;
  struct Request {
    cluster::Request request;
    Done done;
  };

  void run();
  void step(cluster::Event event);
  void run_due();
  void count_keys_exactly();
  // Raises or lowers the fence, while a view that takes slots away cannot be put in force.
  void show_loss_pending(bool pending);
  void carry_out(cluster::Effects effects);
  void carry_out(const std::vector<cluster::Effect>& effects);
  void carry_out(const cluster::Effect& effect);
  void send_queued();
  struct Performer;
  // control_wait.cc
  using Work = std::function<void()>;
  void await(const std::function<void(Work done)>& begin, Work then, const Work& late = {});
  void in_section(Work work, Work then, const Work& late = {});
  void promote(Work then);
  void publish(std::shared_ptr<const cluster::View> view);
  void put_off(const cluster::Effect& effect);
  bool supersede(const std::shared_ptr<const cluster::View>& view);
  // Whether this node has less by it than by the one that is in force.
  bool takes_away(const std::shared_ptr<const cluster::View>& view) const;
  void update_loss();
  void go_on();
  void open_link(const cluster::OpenLink& request);
  void resolve(const cluster::OpenLink& request);
  void take_resolved();
  void close_link(cluster::LinkId id);
  void close_silent_links();
  void close_plain_links();
  void take_posted();
  void report_fitness();
  void report_node_state();
  void publish_links();
  void lose(cluster::LinkId id, cluster::Event event);
  Result<cluster::Persisted> save(const cluster::PersistGroup& files);
  void check_disk();

  Node& node_;
  cluster::Member member_;
  StateWriter state_writer_;
  std::atomic<bool> disk_failed_{false};
  // An error: a claim was not saved when the node started or stopped, so the core takes no more steps.
  Status claim_saved_;
  net::Poller poller_;
  Wakeup wakeup_;
  std::thread thread_;
  std::atomic<bool> stopping_{false};
  std::vector<std::unique_ptr<BusPort>> ports_;
  std::map<uint64_t, Instant> silent_;  // inbound links without a message so far, and when they came; oldest first
  std::unordered_map<uint64_t, std::unique_ptr<Link>> links_;
  std::vector<std::unique_ptr<Link>> closed_;  // destroyed after the events of the turn
  std::vector<Link*> queued_;                  // have got messages since send_queued()
  bool links_changed_ = false;                 // since publish_links()
  uint64_t next_inbound_ = 1;
  Instant last_tick_{};
  std::optional<Instant> wake_at_;
  const std::unique_ptr<Publisher> publisher_;
  const std::unique_ptr<Guard> guard_;
  const std::unique_ptr<Sharing> sharing_;
  cluster::Fitness reported_fitness_;
  bool reported_databases_ = false;
  bool counting_keys_ = false;
  SlotSet reported_non_empty_;
  std::deque<cluster::Event> due_;
  bool stepping_ = false;
  // A view that is put in force once the section comes; null from then on.
  using PendingView = std::atomic<std::shared_ptr<const cluster::View>>;
  struct Awaited {
    std::future<void> end;
    Work then;
    std::shared_ptr<PendingView> view;  // what is awaited, if that is a view
  };
  std::optional<Awaited> awaited_;
  std::deque<cluster::Effect> put_off_;  // effects that come after what is awaited
  bool writes_stopped_ = false;          // by PauseWrites
  Instant watch_until_{};                // a manual failover is under way: report the offset often
  NodeId following_;

  std::mutex mutex_;
  std::vector<Request> requests_;
  std::vector<cluster::Event> events_;
  std::unordered_map<uint64_t, Done> waiting_;
  std::unordered_map<uint64_t, cluster::OpenLink> resolving_;       // links that wait for the address of a host name
  std::vector<std::pair<uint64_t, Result<std::string>>> resolved_;  // by mutex_
  uint64_t next_request_ = 1;

  std::array<metrics::Counter, bus::kRejectCount> rejected_;
  metrics::Counter link_count_;
  metrics::Counter links_over_limit_;
  mutable std::mutex published_mutex_;
  std::vector<commands::ClusterLink> published_links_;
  mutable std::mutex counters_mutex_;
  std::unordered_map<std::string, uint64_t> counters_;
  std::optional<net::Resolver> resolver_;  // made when first needed; ends before all that its answers touch
};

}  // namespace guccho::runtime
