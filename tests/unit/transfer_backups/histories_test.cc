// Random histories of one place. The test keeps its own account of the backups that must survive.
#include <gtest/gtest.h>

#include "node/base/random.h"
#include "tests/unit/sampling.h"
#include "tests/unit/transfer_backups/memory_store.h"

namespace guccho::transfer {
namespace {

struct PlayedSeries {
  std::string last_good;
  uint64_t keys = 0;  // of that backup; for a chain, at its end or before a loss within it
  int losses = 0;     // that were reported until then
};

struct PlayedCluster {
  std::string id;  // empty: it gives no --cluster-id
  std::vector<std::string> nodes;
  uint64_t keys = 0;
  int losses = 0;
  bool runs_old_release = false;
  Millis clock_error{0};
  std::map<std::string, PlayedSeries> series;
  std::set<std::string> made;
};

class History {
 public:
  explicit History(uint64_t seed) : rng_(seed) {
    for (PlayedCluster& cluster : clusters_) {
      make_anew(cluster);
      cluster.keys = 20;
      cluster.runs_old_release = rng_.below(3) == 0;
    }
  }

  void step() {
    store_.now += std::chrono::hours(1);
    PlayedCluster& cluster = clusters_[rng_.below(4) == 0 ? 1 : 0];
    switch (rng_.below(16)) {
      case 0:  // FLUSHALL, or a loss that nobody reports
        cluster.keys = rng_.below(3);
        break;
      case 1:  // a loss after which clients have filled the cluster again
        cluster.runs_old_release = false;
        ++cluster.losses;
        break;
      case 2:  // only its clock orders the backups of 0.2.0
        cluster.runs_old_release = false;
        cluster.clock_error = std::chrono::days(static_cast<int>(rng_.below(800)) - 400);
        break;
      case 3:
        cluster.nodes[rng_.below(3)] = new_name();
        break;
      case 4:
        if (rng_.below(3) == 0) make_anew(cluster);
        break;
      case 5:
      case 6:
        cluster.keys += rng_.below(20);
        break;
      default:
        back_up(cluster);
    }
    for (const std::string& id : precious_) EXPECT_TRUE(store_.has(id)) << id << " is the last before a loss";
    for (const auto& [name, series] : cluster.series) EXPECT_TRUE(store_.has(series.last_good)) << series.last_good;
    expect_whole_chains();
  }

  size_t removed() const { return removed_; }
  size_t removed_chains() const {
    return static_cast<size_t>(std::ranges::count_if(
        chains_, [&](const auto& chain) { return !store_.files.contains(chain.second.front()); }));
  }

 private:
  std::string new_name() { return fmt::format("{:016x}", rng_.next()); }

  // After an interrupted removal, a listing must still show the folder of the segments.
  void expect_whole_chains() const {
    for (const auto& [id, names] : chains_) {
      for (const std::string& name : names) {
        const bool stays = store_.files.contains(name);
        EXPECT_TRUE(stays || !store_.files.contains(id + "/manifest.json")) << name << " is missing in its chain";
        EXPECT_TRUE(!stays || store_.files.contains(MemoryStore::shard_of(id))) << name << " is left for ever";
      }
    }
  }

  // Clients add keys that only the segments have, and may lose them again. Returns the most keys.
  uint64_t follow(const Manifest& base, PlayedCluster& cluster) {
    const uint64_t most = cluster.keys + 1 + rng_.below(30);
    cluster.keys = rng_.below(4) == 0 ? 0 : most;
    chains_[base.id] = store_.add_chain(base, {most, cluster.keys}, rng_.below(3) != 0);
    return most;
  }

  // Its objects were restored: it is empty, and has a new UID and new nodes, but the same series.
  void make_anew(PlayedCluster& cluster) {
    cluster = {.id = rng_.below(2) == 0 ? new_name() : "", .nodes = {new_name(), new_name(), new_name()}};
  }

  void back_up(PlayedCluster& cluster) {
    Manifest manifest{.id = new_name(),
                      .series = rng_.below(4) == 0 ? "daily" : "",
                      .time = store_.now + cluster.clock_error,
                      .cluster = cluster.id,
                      .nodes = {cluster.nodes.begin(), cluster.nodes.end()}};
    manifest.is_base = !cluster.runs_old_release && rng_.below(3) == 0;
    if (manifest.is_base) manifest.series = "archive";
    if (cluster.losses != 0) manifest.losses = {std::to_string(cluster.losses)};
    manifest = store_.add(manifest, cluster.keys, cluster.runs_old_release);
    cluster.made.insert(manifest.id);
    if (const uint64_t damage = rng_.below(16); damage == 0) {
      store_.corrupt(manifest.id);
    } else if (damage == 1) {
      store_.files.erase(MemoryStore::shard_of(manifest.id));
    } else {
      PlayedSeries& series = cluster.series[manifest.series];
      if (2 * cluster.keys < series.keys || (series.keys != 0 && series.losses != cluster.losses)) {
        precious_.insert(series.last_good);
      }
      series = {manifest.id, manifest.is_base ? follow(manifest, cluster) : cluster.keys, cluster.losses};
    }
    if (!cluster.runs_old_release && rng_.below(4) != 0) prune_after(manifest, cluster);
  }

  void prune_after(const Manifest& manifest, const PlayedCluster& cluster) {
    const auto before = store_.files;
    store_.changes_left = rng_.below(5) == 0 ? static_cast<int64_t>(rng_.below(4)) : INT64_MAX;
    const Retention retention{manifest.cluster, manifest.series, rng_.below(3), std::chrono::hours(rng_.below(2) * 3)};
    removed_ += store_.pruned({retention}, cluster.clock_error).value_or(Pruned()).removed.size();
    for (const auto& [name, content] : before) {
      const std::string id = name.substr(0, name.find('/'));
      const bool is_of_other = before.contains(id + "/manifest.json") && !cluster.made.contains(id);
      EXPECT_TRUE(!is_of_other || store_.files.contains(name)) << name << " is another cluster's";
    }
  }

  Rng rng_;
  MemoryStore store_;
  std::array<PlayedCluster, 2> clusters_;
  std::set<std::string> precious_;
  std::map<std::string, std::vector<std::string>> chains_;  // their files, by the base's ID
  size_t removed_ = 0;
};

TEST(Histories, ChainsThatBrokeOffPushNoLongOneOut) {
  MemoryStore store;
  for (const std::string id : {"old", "long", "broken", "broken-too", "newest"}) {
    store.now += Millis(3000);
    const Manifest base = store.add({.id = id, .time = store.now, .cluster = "c", .nodes = {"n"}, .is_base = true}, 5);
    store.add_chain(base, std::vector<uint64_t>(id.starts_with("broken") ? 1 : 4, 5), true);
  }
  EXPECT_EQ(store.pruned({{.cluster = "c", .keep = 2}})->removed, std::vector<std::string>{"old"});
}

TEST(Histories, TheLastGoodBackupAlwaysSurvives) {
#ifdef __SANITIZE_ADDRESS__
  const uint64_t seeds = 20;
#else
  const uint64_t seeds = 1000 / sampling_step();
#endif
  size_t removed = 0;
  size_t removed_chains = 0;
  for (uint64_t seed = 1; seed <= seeds && !HasFailure(); ++seed) {
    SCOPED_TRACE(fmt::format("seed {}", seed));
    History history(seed);
    for (int step = 0; step < 30 && !HasFailure(); ++step) history.step();
    removed += history.removed();
    removed_chains += history.removed_chains();
  }
  EXPECT_GT(removed, 2 * seeds) << "pruning that removes nothing would pass";
  EXPECT_GT(removed_chains, seeds / 5);
}

}  // namespace
}  // namespace guccho::transfer
