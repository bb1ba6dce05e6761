// The replica's end of replication: the link to the primary, and the facts about this copy that outlast a link.
#pragma once

#include <atomic>
#include <memory>
#include <string>

#include "node/replication/thread_context.h"

namespace guccho::replication {

class Feeder;
class PrimaryLink;

class Follower {
 public:
  Follower(const ThreadContext& thread, Feeder& feeder);
  ~Follower();

  // ---- the replication thread ----
  // Null while this node follows nobody.
  PrimaryLink* link() const { return link_.get(); }
  // An earlier link must be finished.
  void begin_link(const NodeId& primary);
  // Applies all that was received, ends the link, and begins a new history.
  void promote();
  void stop();
  // Appends a stretch of the primary's stream to our own log.
  void append_received(std::string_view bytes);
  uint64_t bytes_received() const { return bytes_received_; }
  void count_received(size_t bytes) { bytes_received_ += bytes; }

  // ---- any thread ----
  bool is_link_up() const { return link_up_.load(std::memory_order_relaxed); }
  void set_link_up(bool up) { link_up_.store(up); }
  // Why this replica has applied no write for the node timeout, as a literal. Null: it is not stalled.
  const char* stall_cause() const { return stall_cause_.load(); }
  void set_stall_cause(const char* cause) { stall_cause_.store(cause); }
  // See cluster::ReplicationStatus.
  uint64_t boot() const { return boot_.load(); }
  void set_boot(uint64_t boot) { boot_.store(boot); }
  void renew_boot();
  // This node's AOF is synced up to here; -1: there is none.
  int64_t in_file() const { return in_file_.load(); }
  // Returns whether that is news.
  bool set_in_file(int64_t position) { return in_file_.exchange(position) != position; }

  // A write of the primary's stream could not be applied. Until a full sync has replaced the data, this replica
  // acknowledges nothing and does not stand for election.
  void diverge(std::string_view command, std::string_view why);
  bool has_diverged() const { return diverged_.load(); }
  void set_diverged(bool diverged) { diverged_.store(diverged); }
  // After diverge(): the last command that could not be applied, and why.
  std::string divergence() const { return *divergence_.load(); }
  uint64_t divergences() const { return divergences_.load(); }

 private:
  const ThreadContext& thread_;
  Host& node_;
  Feeder& feeder_;
  uint64_t bytes_received_ = 0;
  std::atomic<bool> link_up_{false};
  std::atomic<const char*> stall_cause_{nullptr};
  std::atomic<uint64_t> boot_{0};
  std::atomic<int64_t> in_file_{-1};
  std::atomic<bool> diverged_{false};
  std::atomic<uint64_t> divergences_{0};
  std::atomic<std::shared_ptr<const std::string>> divergence_;
  std::unique_ptr<PrimaryLink> link_;
};

}  // namespace guccho::replication
