// Client-side caching: which clients have read which keys of a partition, which prefixes are asked for, and which
// connections of a worker are told. Sending the invalidations is the worker's business.
#pragma once

#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <unordered_set>
#include <utility>
#include <vector>

#include "node/base/random.h"
#include "node/metrics/counter.h"
#include "node/runtime/worker/core/pubsub.h"
#include "node/runtime/worker/core/worker_message.h"

namespace guccho::runtime {

class Connection;

// Who has read which key. A client that ended or switched caching off is forgotten with the next change of each key.
class TrackingTable {
 public:
  struct Reader {
    static constexpr uint16_t kAtRouter = 0xffff;
    uint64_t client = 0;
    uint16_t home = 0;  // its worker, or kAtRouter
  };
  using Readers = std::vector<Reader>;

  bool empty() const { return keys_.empty(); }
  size_t size() const { return keys_.size(); }
  size_t items() const { return items_; }
  bool contains(std::string_view key) const { return keys_.contains(key); }
  // Whether the table takes more than its share of the node's memory limit.
  bool is_too_large(size_t workers) const;
  void add(std::string_view key, Reader reader);
  // The readers of a key that changed; they are forgotten.
  Readers take(std::string_view key);
  // A key of those remembered, by chance; must not be empty.
  std::string any_key();
  // Forgets all keys at once. free_some() and later additions free their memory.
  void clear();
  void free_some(size_t most);

 private:
  StringMap<Readers> keys_;
  std::list<StringMap<Readers>> forgotten_;
  size_t items_ = 0;
  size_t name_bytes_ = 0;
  Rng random_{1};
};

// Of one worker.
struct TrackingState {
  // The same on every worker: how many connections of which worker ask for a prefix.
  std::map<std::string, std::vector<uint32_t>, std::less<>> prefixes;

  std::unordered_set<Connection*> clients;  // own connections with caching on

  // Of the running unit, for own connections; sent after it.
  bool pending = false;
  std::vector<Invalidation> own;
  bool flushed = false;  // all keys went
  // Of this turn, by prefix.
  std::map<std::string, std::shared_ptr<BroadcastKeys>, std::less<>> changed;

  // For INFO.
  metrics::Counter client_count;
  metrics::Counter prefix_count;
  metrics::Counter remote_key_count;  // of the router's table
  metrics::Counter remote_item_count;

  void count();
};

}  // namespace guccho::runtime
