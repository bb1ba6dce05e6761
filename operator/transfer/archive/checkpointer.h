// Takes the offsets of all shards at one moment. docs/internals/archive.md has the protocol.
#pragma once

#include "node/base/clock.h"
#include "operator/transfer/archive/succession.h"
#include "operator/transfer/attempt.h"
#include "operator/transfer/shard.h"

namespace guccho::transfer {

struct HeldShards {
  UnixMillis time{};
  Instant taken{};
  std::vector<Shard> shards = {};
  std::vector<NodeReport> reports = {};  // of each of them
};

// Keeps a connection to each member. One thread at a time.
class Checkpointer {
 public:
  Checkpointer(Cluster& cluster, Millis hold, const Run& run) : cluster_(cluster), hold_(hold), run_(run) {}

  struct News {
    std::optional<Instant> stored = std::nullopt;  // when the last stored checkpoint was taken
    std::optional<ArchiverReport> report = std::nullopt;
  };

  // Finds the members, and tells each the news.
  Status survey(News news);
  // Tells only the members of the last survey.
  void tell(News news);
  // As of the last survey: the newest report of each archiver.
  std::vector<ArchiverReport> archivers() const;
  // As of the last survey. Null: no primary with slots has that history.
  const ListedNode* owner_of(const std::string& history) const;
  // After a survey. Writes wait for the hold at most, also when this fails.
  Result<HeldShards> take();

 private:
  struct Peer {
    ListedNode member;
    std::optional<Connection> node = std::nullopt;
    Result<NodeReport> report = fail("");
  };
  using Replies = std::vector<Result<std::string_view>>;

  Status find_members();
  void connect_missing();
  void report_to_all();
  Replies ask(const std::vector<Peer*>& peers, Words request) const;
  Replies replies_of(const std::vector<Peer*>& peers) const;
  Status drain_locks(const std::vector<Peer*>& owners);
  Result<HeldShards> hold(const std::vector<Peer*>& owners);
  Millis patience() const { return Millis(500) + 2 * hold_; }

  Cluster& cluster_;
  const Millis hold_;
  const Run& run_;
  std::map<std::string, Peer> peers_;  // by node ID
  size_t surveys_ = 0;
  Instant drained_at_ = monotonic_now();  // or the end of the last long try
  News news_;
  std::string stranger_;  // the last message about one
};

}  // namespace guccho::transfer
