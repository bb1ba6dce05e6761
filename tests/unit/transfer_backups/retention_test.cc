// The rules of pruning and of a restore's choice, one by one.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/transfer_backups/memory_store.h"

namespace guccho::transfer {
namespace {

using std::chrono::days;
using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;

class Place : public testing::Test {
 protected:
  // One day after the last backup.
  void add(const std::string& id, uint64_t keys, Manifest manifest = {}, bool is_old = false) {
    manifest.id = id;
    manifest.time = (store_.now += days(1)) + clock_error_;
    manifest.is_cluster_named = !manifest.cluster.empty();
    if (manifest.nodes.empty()) manifest.nodes = {"a", "b", "c"};
    cluster_ = store_.add(manifest, keys, is_old).cluster;
  }
  std::vector<std::string> removed(const PruneOrder& order) {
    return store_.pruned(order, clock_error_).value().removed;
  }
  std::vector<std::string> keep(size_t count, Millis age = {}) { return removed({{cluster_, "", count, age}}); }
  std::string chosen(const Wish& wish = {}) {
    const Catalog catalog = read_catalog(store_).value();
    const Result<const Backup*> backup = choose(catalog, store_, wish);
    return backup ? (*backup)->id() : backup.error().text;
  }

  MemoryStore store_;
  Millis clock_error_{0};
  std::string cluster_;
};

TEST_F(Place, AHoldOutlastsItsEvidenceUntilAPersonRemovesTheBackup) {
  add("older", 10);
  add("full", 10);
  add("empty", 0);
  EXPECT_THAT(keep(1), ElementsAre("older"));
  EXPECT_THAT(chosen(), HasSubstr("'empty', has 0 keys, and the earlier 'full' has 10"));
  add("refilled", 10);
  EXPECT_THAT(keep(1), ElementsAre("empty"));
  EXPECT_THAT(keep(1), IsEmpty());
  EXPECT_EQ(chosen(), "refilled");
  EXPECT_THAT(removed({.id = "full"}), ElementsAre("full"));
  EXPECT_EQ(store_.files.size(), 2U);
}

TEST_F(Place, ADamagedBackupPassesItsHoldBack) {
  for (const char* id : {"1", "2", "3"}) add(id, 10);
  add("empty", 0);
  store_.corrupt("3");
  EXPECT_THAT(keep(1), ElementsAre("1"));
}

TEST_F(Place, ALossThatAnotherSeriesSawHoldsABackup) {
  add("full", 10);
  add("empty", 0, {.series = "by-hand"});
  add("refilled", 10);
  EXPECT_THAT(keep(1), IsEmpty());
}

TEST_F(Place, AReportedLossHoldsOneBackup) {
  add("1", 10);
  add("2", 10, {.losses = {"x"}});
  add("3", 10);
  add("4", 10, {.losses = {"x"}});
  EXPECT_THAT(keep(1), ElementsAre("2", "3"));
}

TEST_F(Place, AJumpOfTheClockCostsOneBackup) {
  for (const char* id : {"1", "2", "3", "4", "5", "6", "7"}) add(id, 10);
  EXPECT_THAT(keep(7, days(1)), IsEmpty());
  EXPECT_THAT(keep(0, days(5)), ElementsAre("1"));
  clock_error_ = days(365);
  add("8", 10);
  EXPECT_THAT(keep(0, days(5)), ElementsAre("2", "3"));
  clock_error_ = {};
  add("9", 10);
  EXPECT_THAT(keep(0, days(5)), IsEmpty());
  EXPECT_EQ(chosen(), "9");
}

TEST_F(Place, AWrongClockRemovesNoFileOfARunningBackup) {
  store_.files[MemoryStore::shard_of("broken")] = {"half", store_.now};
  add("1", 10);
  store_.files[MemoryStore::shard_of("running")] = {"half", store_.now};
  clock_error_ = days(365);
  keep(1);
  EXPECT_FALSE(store_.files.contains(MemoryStore::shard_of("broken")));
  EXPECT_TRUE(store_.files.contains(MemoryStore::shard_of("running")));
}

TEST_F(Place, OneSharedNodeMakesNoCluster) {
  add("shop", 10);
  add("trial", 10, {.nodes = {"a"}});
  EXPECT_THAT(keep(1), IsEmpty());
  EXPECT_THAT(store_.pruned({{.keep = 1}}).error().text, HasSubstr("several clusters"));
  EXPECT_THAT(chosen(), HasSubstr("several clusters"));
  EXPECT_EQ(chosen({.target = {{"b", "c", "d"}}}), "shop");
  EXPECT_EQ(chosen({.cluster = cluster_}), "trial");
}

TEST_F(Place, AClusterThatWasMadeAnewCountsOnceItHasKeys) {
  add("before", 10, {.cluster = "first"});
  add("empty", 0, {.cluster = "second"});
  EXPECT_THAT(chosen(), HasSubstr("the earlier 'before'"));
  add("after", 10, {.cluster = "second"});
  EXPECT_EQ(chosen(), "after");
  add("beside", 10, {.cluster = "first"});
  EXPECT_THAT(chosen(), HasSubstr("several clusters"));
}

TEST_F(Place, OldBackupsArePrunedByTheirNodesOrWhenAdopted) {
  add("unknown", 10, {.nodes = {"x"}}, true);
  add("known", 10, {}, true);
  EXPECT_EQ(chosen(), "known");
  add("new", 10);
  EXPECT_THAT(keep(1), ElementsAre("known"));
  EXPECT_THAT(removed({.retention = {.keep = 1}, .adopts = true}), ElementsAre("unknown"));
}

TEST_F(Place, OldBackupsArePrunedByTheOperatorsSeries) {
  add("old", 10, {.series = "daily-0123abcd", .nodes = {"x"}}, true);
  add("new", 10, {.series = "daily-0123abcd", .cluster = "0123abcd-0000-0000-0000-000000000000"});
  EXPECT_THAT(removed({{cluster_, "daily-0123abcd", 1}}), ElementsAre("old"));
}

TEST_F(Place, AnUnreadableBackupStaysAndNoOlderOnePassesForIt) {
  add("1", 10);
  add("archived", 10);
  store_.files.at("archived/manifest.json").is_archived = true;
  EXPECT_EQ(chosen(), "archived");
  add("3", 10);
  EXPECT_EQ(chosen(), "3");
  EXPECT_THAT(keep(1), ElementsAre("1"));
}

}  // namespace
}  // namespace guccho::transfer
