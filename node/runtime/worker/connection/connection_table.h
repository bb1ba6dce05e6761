// A worker's connections by their IDs, and those that are to be flushed or forgotten.
#pragma once

#include <memory>
#include <unordered_map>
#include <vector>

#include "node/runtime/worker/connection/connection.h"
#include "node/runtime/worker/core/worker_state.h"

namespace guccho::runtime {

class ConnectionTable {
 public:
  explicit ConnectionTable(WorkerState& worker) : worker_(worker) {}

  std::unordered_map<uint64_t, std::unique_ptr<Connection>>& all() { return connections_; }
  Connection* find(uint64_t id) {
    const auto it = connections_.find(id);
    return it == connections_.end() ? nullptr : it->second.get();
  }
  // The connection goes on in the next turn.
  void release_later(uint64_t id) {
    const auto release = [this, id] {
      if (Connection* waiting = find(id)) waiting->release();
    };
    worker_.post(release, Mailbox::Order::kBesideScript);
  }
  // The output gate's next flush looks at the connection.
  void schedule(Connection& c) {
    if (c.in_flush_list || c.closing()) return;
    c.in_flush_list = true;
    flush_list_.push_back(&c);
  }
  // The connection ends before the output gate's next flush.
  void unschedule(Connection& c) {
    if (c.in_flush_list) std::erase(flush_list_, &c);
  }
  std::vector<Connection*>& scheduled() { return flush_list_; }
  // The connections that are closed, until Clients::reap() forgets them.
  std::vector<uint64_t>& closed() { return closed_; }
  // A connection borrows it to read long requests.
  resp::Buffer& spare_input() { return spare_input_; }

 private:
  WorkerState& worker_;
  std::unordered_map<uint64_t, std::unique_ptr<Connection>> connections_;
  resp::Buffer spare_input_;
  std::vector<Connection*> flush_list_;
  std::vector<uint64_t> closed_;
};

}  // namespace guccho::runtime
