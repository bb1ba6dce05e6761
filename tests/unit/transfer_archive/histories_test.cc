// Random histories of one place. Up to three archivers write it at once, since none of them ever stands by.
#include <gtest/gtest.h>

#include <deque>

#include "node/base/random.h"
#include "operator/transfer/restore/shard_logs.h"
#include "operator/transfer/restore/state_choice.h"
#include "tests/unit/sampling.h"
#include "tests/unit/transfer_archive/played_archiver.h"

namespace guccho::transfer {
namespace {

struct Reached {
  size_t restores = 0;
  size_t two_moments = 0;
  size_t branches = 0;
  size_t removed = 0;
  size_t spared = 0;
  size_t strangers = 0;
};

class ArchiveHistory {
 public:
  ArchiveHistory(uint64_t seed, Reached& reached) : rng_(seed), reached_(reached), keep_(1 + rng_.below(2)) {
    name_ = rng_.below(2) == 0 ? "named" : "";
    for (size_t i = 1 + rng_.below(3); i > 0; --i) archivers_.emplace_back(store_, stored_);
    archivers_[0].start(add_cluster(), name_);
  }

  void play() {
    constexpr int kTurns = 30;
    for (int turn = 0; turn < kTurns && !testing::Test::HasFailure(); ++turn) {
      pass(std::chrono::seconds(3));
      disturb(archivers_[rng_.below(archivers_.size())]);
      for (PlayedArchiver& archiver : archivers_) {
        pass(Millis(10));
        if (archiver.runs() && !archiver.hangs && archiver.turn(now_, rng_.below(12) == 0)) prune_for(archiver);
      }
      if (turn % 10 == 9) check_restores();
    }
  }

 private:
  static constexpr Millis kLongestInterval = Coverage::kLongestInterval;

  std::string new_name() { return fmt::format("{:016x}", rng_.next()); }

  PlayedCluster& add_cluster() {
    const std::string root = new_name();
    return clusters_.emplace_back(NodeIds{new_name(), new_name(), new_name()}, root, std::vector{root});
  }

  // Each cluster has a write each time, so no two moments have the same data.
  void pass(Millis time) {
    now_ += time;
    store_.now += time;
    for (PlayedCluster& cluster : clusters_) cluster.log += fmt::format("{:04x}", rng_.below(1 << 16));
  }

  void fail_over(PlayedCluster& cluster) {
    cluster.fork = std::max(cluster.fork, std::ssize(cluster.log) - static_cast<int64_t>(4 * rng_.below(6)));
    cluster.log.resize(static_cast<size_t>(cluster.fork));
    cluster.timelines.push_back(new_name());
  }

  // From the data files, so it has the same root and log.
  PlayedCluster& clone(const PlayedCluster& original) {
    PlayedCluster& copy = clusters_.emplace_back(original);
    copy.nodes = {new_name()};
    copy.fork = std::ssize(copy.log);
    copy.timelines.push_back(new_name());
    return copy;
  }

  void disturb(PlayedArchiver& archiver) {
    const uint64_t kind = rng_.below(40);
    if (kind < 5) {
      archiver.hangs = !archiver.hangs;
    } else if (kind < 11) {
      archiver.start(clusters_[0], name_);
    } else if (kind < 13) {
      archiver.stop();
    } else if (kind < 16) {
      archiver.clock_error += Millis(static_cast<int64_t>(rng_.below(60'000)) - 40'000);
    } else if (kind < 19) {
      store_.is_full = !store_.is_full && kind == 16;
    } else if (kind < 21) {
      fail_over(clusters_[0]);
    } else if (kind < 23) {
      pass(std::chrono::minutes(6));
    } else if (kind == 23 && clusters_.size() < 3) {
      meet_other_cluster(archiver);
    }
  }

  // A stranger gets the address, and the archiver is restarted there. Or somebody archives a clone into the same place.
  void meet_other_cluster(PlayedArchiver& archiver) {
    const bool is_clone = rng_.below(2) == 0;
    const PlayedCluster& other = is_clone ? clone(clusters_[0]) : add_cluster();
    EXPECT_LT(kinship_of(clusters_[0].identity(), {other.nodes, other.root}), Kinship::kMinority);
    ++reached_.strangers;
    archiver.start(other, is_clone ? "" : name_);
  }

  void prune_for(const PlayedArchiver& archiver) {
    const Catalog before = *read_catalog(store_);
    const Result<Pruned> pruned = store_.pruned({archiver.retention(keep_)}, archiver.clock_error);
    reached_.spared += pruned ? pruned->spared.size() : 0;
    for (const Backup& base : before.backups) {
      if (base.manifest && !store_.has(base.id())) check_removal(base, before);
    }
  }

  void check_removal(const Backup& base, const Catalog& before) {
    ++reached_.removed;
    const auto replaces_it = [&](const Backup& other) {
      return &other > &base && other.cluster == base.cluster && store_.has(other.id());
    };
    EXPECT_GE(static_cast<size_t>(std::ranges::count_if(before.backups, replaces_it)), keep_) << base.id();
    const PlayedCluster* cluster = std::ranges::find(stored_, base.id(), &Truth::chain)->cluster;
    const Truth* newest = newest_of(cluster, base.id());
    EXPECT_NE(newest->chain, base.id()) << "it had the newest state of its cluster";
    for (const PlayedArchiver& archiver : archivers_) {
      if (archiver.chain() != base.id() || archiver.hangs) continue;
      const bool is_fresh = std::ranges::any_of(stored_, [&](const Truth& each) {
        return each.chain == base.id() && now_ - each.taken < kLongestInterval && !store_.is_full &&
               each.taken > quiet_since(base);
      });
      EXPECT_FALSE(is_fresh) << base.id() << " was live";
    }
  }

  // When an archiver last closed the chain. Another one that has just resumed it has stored nothing since.
  Instant quiet_since(const Backup& base) const {
    const StoredFile* end = base.find(kChainEndName);
    return end != nullptr ? now_ - (store_.now - end->modified) : Instant::min();
  }

  // Among the chains that the place has, and `also`.
  const Truth* newest_of(const PlayedCluster* cluster, const std::string& also = "") const {
    const Truth* newest = nullptr;
    for (const Truth& each : stored_) {
      const bool counts = each.cluster == cluster && (each.chain == also || store_.has(each.chain));
      if (counts && (newest == nullptr || each.taken >= newest->taken)) newest = &each;
    }
    return newest;
  }

  // The truth that a restore names. Its data must be that of this truth.
  Result<const Truth*> restore(const Wish& wish, UnixMillis time) {
    const Result<ChosenState> state = choose_state(store_, catalog_, wish, time);
    if (!state) return error_of(state);
    Progress progress([](const std::string&) {});
    const Result<ShardLogs> logs = fetch_shard_logs(store_, state->backup, *state->checkpoint, {}, {{}, progress});
    if (!logs) return error_of(logs);
    std::string commands;
    (void)logs->shards[0].commands.read([&](std::string_view bytes) { return commands += bytes, Status(); });
    const auto named = std::ranges::find_if(stored_, [&](const Truth& each) {
      return each.chain == state->backup.id() && each.label == logs->checkpoint &&
             each.cluster_id == state->backup.cluster &&
             each.log.substr(static_cast<size_t>(logs->shards[0].first)) == commands;
    });
    if (named == stored_.end()) return fail("the data is not that of the named checkpoint");
    ++reached_.restores;
    return &*named;
  }

  bool can_restore_by_id(const Truth& wanted) {
    const Backup& base = *find_backup(catalog_, wanted.chain);
    reached_.branches += base.branches.size();
    return std::ranges::any_of(base.tips(), [&](const ChainTip* tip) {
      const std::string& name = tip->last_segment;
      const std::string suffix = tip == &*base.chain ? "" : "_" + name.substr(name.find('.') + 1, 8);
      return restore({.id = base.id() + suffix}, wanted.label).value_or(nullptr) == &wanted;
    });
  }

  void check_moment(const Truth& wanted) {
    EXPECT_TRUE(can_restore_by_id(wanted)) << wanted.chain << " " << time_text(wanted.label);
    const Result<const Truth*> got = restore({.cluster = rng_.below(2) == 0 ? wanted.cluster_id : ""}, wanted.label);
    if (!got) {
      const std::string& why = got.error().text;
      reached_.two_moments += why.contains("two moments") ? 1 : 0;
      EXPECT_TRUE(why.contains("two moments") || why.contains("several clusters")) << why;
      return;
    }
    // Two archivers may give one time to neighbouring checkpoints.
    const bool is_neighbour = (*got)->taken <= wanted.taken && wanted.taken - (*got)->taken < kLongestInterval;
    EXPECT_TRUE((*got)->cluster == wanted.cluster && (*got)->label == wanted.label && is_neighbour)
        << "it has taken " << (*got)->chain << " for " << wanted.chain;
  }

  // Just before the chain's next checkpoint, another chain may have a closer time. It must not have a later state.
  void check_time_after(const Truth& wanted) {
    const Backup& base = *find_backup(catalog_, wanted.chain);
    const auto next = std::ranges::find_if(
        stored_, [&](const Truth& each) { return each.chain == wanted.chain && each.label > wanted.label; });
    if (!base.branches.empty() || next == stored_.end() || !base.chain->coverage.contains(next->label - Millis(1)))
      return;
    const Result<const Truth*> got = restore({.cluster = wanted.cluster_id}, next->label - Millis(1));
    if (!got) {
      EXPECT_TRUE(got.error().text.contains("two moments")) << got.error().text;
      return;
    }
    EXPECT_TRUE((*got)->cluster == wanted.cluster && (*got)->taken <= next->taken)
        << "it has taken " << (*got)->chain << " for " << wanted.chain;
  }

  void check_latest(const PlayedCluster& cluster) {
    const Truth* wanted = newest_of(&cluster);
    const auto shares_its_id = [&](const Truth& each) {
      return each.cluster != &cluster && each.cluster_id == wanted->cluster_id;
    };
    if (wanted == nullptr || std::ranges::any_of(stored_, shares_its_id)) return;
    const Result<const Truth*> got = restore({.target = cluster.identity()}, kLatestState);
    ASSERT_TRUE(got) << got.error().text;
    EXPECT_EQ((*got)->log, wanted->log) << "it has taken " << (*got)->chain << " for " << wanted->chain;
  }

  void check_restores() {
    catalog_ = *read_catalog_with_chains(store_);
    for (int i = 0; i < 3 && !stored_.empty(); ++i) {
      const Truth& wanted = stored_[rng_.below(stored_.size())];
      if (store_.has(wanted.chain)) i == 0 ? check_time_after(wanted) : check_moment(wanted);
    }
    for (const PlayedCluster& cluster : clusters_) check_latest(cluster);
  }

  Rng rng_;
  Reached& reached_;
  const size_t keep_;
  std::string name_;  // --cluster-id
  Instant now_{std::chrono::hours(1)};
  MemoryStore store_;
  Catalog catalog_;
  std::deque<PlayedCluster> clusters_;
  std::deque<PlayedArchiver> archivers_;
  std::vector<Truth> stored_;
};

TEST(ArchiveHistories, AStoredMomentStaysAndNoRestoreGivesAnother) {
  const uint64_t seeds = 1000 / sampling_step();
  Reached reached;
  for (uint64_t seed = 1; seed <= seeds && !HasFailure(); ++seed) {
    SCOPED_TRACE(seed);
    ArchiveHistory(seed, reached).play();
  }
  if (HasFailure()) return;
  EXPECT_GT(reached.restores, 5 * seeds);
  for (const size_t count : {reached.two_moments, reached.branches, reached.removed, reached.spared, reached.strangers})
    EXPECT_GT(count, seeds / 5);
}

}  // namespace
}  // namespace guccho::transfer
