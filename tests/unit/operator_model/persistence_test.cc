// What a cluster on Kubernetes gets where its spec leaves out the mode or the size.
#include "operator/model/persistence.h"

#include <gtest/gtest.h>

#include "operator/model/parse.h"

namespace guccho::ops {
namespace {

using enum PersistenceMode;

constexpr uint64_t kMebibyte = uint64_t{1} << 20;

// One resource through its edits. Each edit replaces the whole of spec.persistence.
class Choice : public testing::Test {
 protected:
  PersistenceInForce after(const std::string& persistence) {
    const std::string text =
        "{apiVersion: guccho.io/v1, kind: RedisCluster, metadata: {name: c}, spec: {primaries: 1, persistence: " +
        persistence + "}}";
    RedisCluster cluster = parse_manifest(text).value();
    cluster.status = status_;
    facts_.before = status_.persistence;
    choose_persistence(cluster, facts_);
    status_ = cluster.status;
    const PersistenceInForce chosen = status_.persistence.value_or(PersistenceInForce());
    EXPECT_EQ(cluster.spec.persistence.mode, chosen.mode);
    EXPECT_EQ(cluster.spec.persistence.storage.size, chosen.size);
    return chosen;
  }
  void run_node(const std::string& volume) { status_.nodes = {NodeSummary{.volume = volume}}; }

  PersistenceFacts facts_;
  RedisClusterStatus status_;
};

TEST_F(Choice, ANewClusterGetsTheLogAndAVolumeByItsMemoryLimit) {
  for (const auto& [limit, size] :
       {std::pair<uint64_t, const char*>{0, "8Gi"}, {256, "1Gi"}, {342, "2Gi"}, {4096, "12Gi"}}) {
    status_ = {};
    facts_.memory_limit = limit * kMebibyte;
    EXPECT_EQ(after("{}"), (PersistenceInForce{kLog, size, true}));
  }
}

TEST_F(Choice, ASizeWithoutAModeMeansTheLog) {
  EXPECT_EQ(after("{storage: {size: 5Gi}}"), (PersistenceInForce{kLog, "5Gi", false}));
  status_ = {};
  after("{mode: none}");
  run_node("");
  EXPECT_EQ(after("{storage: {size: 5Gi}}"), (PersistenceInForce{kLog, "5Gi", false}));
}

TEST_F(Choice, AChosenSizeOnlyGrows) {
  facts_ = {.memory_limit = 256 * kMebibyte, .retained_volume = 1500 * kMebibyte};
  EXPECT_EQ(after("{}").size, "2Gi");
  facts_ = {.memory_limit = 1024 * kMebibyte};
  EXPECT_EQ(after("{}").size, "3Gi");
  facts_ = {.memory_limit = 128 * kMebibyte};
  EXPECT_EQ(after("{}").size, "3Gi");
}

TEST_F(Choice, AnExistingClusterKeepsWhatItHasWhenTheModeIsRemoved) {
  for (const PersistenceInForce& before :
       {PersistenceInForce{kNone, ""}, {kNone, "1Gi"}, {kSnapshot, "1Gi"}, {kLog, ""}}) {
    status_.persistence = before;
    run_node(before.size.empty() ? "" : "uid");
    EXPECT_EQ(after(before.size.empty() ? "{}" : "{storage: {size: 1Gi}}"), before);
  }
}

TEST_F(Choice, AModeBringsVolumesAndCanBeTakenBackUntilANodeHasOne) {
  after("{mode: none}");
  run_node("");
  EXPECT_EQ(after("{mode: snapshot}"), (PersistenceInForce{kSnapshot, "8Gi", true}));
  EXPECT_EQ(after("{mode: none}"), PersistenceInForce());
  after("{mode: log}");
  run_node("uid");
  EXPECT_EQ(after("{mode: none}"), (PersistenceInForce{kNone, "8Gi", true}));
}

TEST_F(Choice, ANewClusterNeverFallsBackToMemory) {
  after("{storage: {size: 1000Ti}}");
  EXPECT_EQ(after("{}"), (PersistenceInForce{kLog, "8Gi", true}));
}

}  // namespace
}  // namespace guccho::ops
