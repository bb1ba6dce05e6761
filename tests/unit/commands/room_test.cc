// Small requests that ask for much memory, on a node without room: they change nothing and answer OOM.
#include <string>
#include <vector>

#include "node/base/memory_limit.h"
#include "node/rdb/dump.h"
#include "tests/unit/commands/harness.h"

namespace guccho::commands::testing {
namespace {

constexpr std::string_view kRefused = "-OOM the command needs more memory than the node has left|";

std::string times(int count, const std::string& words) {
  std::string all;
  for (int i = 0; i < count; ++i) all += " " + words;
  return all;
}

class NoRoom : public ::testing::Test {
 protected:
  void SetUp() override {
    const std::string big(100'000, 'x');
    for (const std::string& request : std::vector<std::string>{
             "SETRANGE {a}string 2000000 x", "SETRANGE {a}short 999 x", "SET {a}target old", "SADD {a}fat " + big,
             "HSET {a}hash f " + big, "ZADD {a}zfat 1 " + big, "RPUSH {a}names" + times(50, "string"),
             "XADD {a}stream 1 f " + big, "XGROUP CREATE {a}stream g 0", "SADD {a}integers 1 2 3 4 5 6 7 8 9"}) {
      ASSERT_FALSE(node.run(request).starts_with('-')) << request.substr(0, 30);
    }
    for (int i = 0; i < 30; ++i) {
      const std::string member = std::to_string(i) + big;
      const std::vector<std::vector<std::string_view>> requests = {
          {"SADD", "{a}set", member}, {"RPUSH", "{a}list", member}, {"GEOADD", "{a}zset", "1", "1", member}};
      for (const auto& request : requests) node.run(request);
    }
    node.take_replicated();
    node.take_events();
    set_memory_limit(1);
  }
  void TearDown() override { set_memory_limit(0); }

  std::string payload_of(std::string_view key) {
    const Slot slot = key_slot(key);
    return rdb::dump(*node.host.keyspace_of(slot).find({slot, key}));
  }

  Node node;
};

TEST_F(NoRoom, LargeResultsAreRefusedBeforeAnythingChanges) {
  for (const std::string& request : std::vector<std::string>{
           "SETRANGE {a}target 400000000 x",
           "SETBIT {a}target 4000000000 1",
           "BITFIELD {a}target SET u8 0 1 SET u8 4000000000 1",
           "APPEND {a}target " + std::string(2'000'000, 'x'),
           "BITOP OR {a}target {a}string",
           "LCS {a}short {a}short",
           "COPY {a}set {a}target REPLACE",
           "DUMP {a}set",
           "SRANDMEMBER {a}integers -60000000",
           "SRANDMEMBER {a}fat -100",
           "HRANDFIELD {a}hash -100 WITHVALUES",
           "ZRANDMEMBER {a}zfat -100",
           "SPOP {a}set 20",
           "LPOP {a}list 20",
           "LMPOP 1 {a}list LEFT COUNT 20",
           "ZPOPMIN {a}zset 20",
           "SUNION {a}set {a}fat",
           "SUNIONSTORE {a}target {a}set {a}fat",
           "SINTERSTORE {a}set {a}set {a}set",
           "SDIFFSTORE {a}target {a}set {a}fat",
           "ZUNION 2 {a}zset {a}set",
           "ZUNION 5000" + times(5000, "{a}integers"),
           "ZUNIONSTORE {a}target 2 {a}zset {a}set",
           "ZINTERSTORE {a}target 2 {a}zset {a}set",
           "ZDIFFSTORE {a}target 1 {a}zset",
           "ZRANGESTORE {a}target {a}zset 0 -1",
           "GEOSEARCH {a}zset FROMLONLAT 1 1 BYRADIUS 1 km",
           "GEOSEARCHSTORE {a}target {a}zset FROMLONLAT 1 1 BYRADIUS 1 km",
           "SORT {a}list ALPHA",
           "SORT {a}list BY nosort",
           "SORT {a}list BY nosort STORE {a}target",
           "SORT {a}names BY {a}* ALPHA",
           "SORT {a}names BY nosort GET {a}*",
           "SORT {a}names BY nosort GET {a}* STORE {a}target",
           "HGETEX {a}hash EX 100 FIELDS 100" + times(100, "f"),
           "XCLAIM {a}stream g c 0" + times(100, "1") + " FORCE",
           "COMMAND DOCS" + times(5000, "set"),
           "COMMAND INFO" + times(5000, "client"),
       }) {
    SCOPED_TRACE(request.substr(0, 70));
    EXPECT_EQ(node.run(request).substr(0, 100), kRefused);
    EXPECT_EQ(node.take_replicated().substr(0, 100), "");
    EXPECT_EQ(node.take_events(), "");
    EXPECT_EQ(node.run("GETRANGE {a}target 0 9"), "$3|old|");
  }
  EXPECT_EQ(node.run("SCARD {a}set"), ":30|");
}

TEST_F(NoRoom, RestoreLooksAtTheUnpackedSize) {
  for (const char* key : {"{a}set", "{a}list", "{a}zset"}) {
    const std::string payload = payload_of(key);
    ASSERT_LT(payload.size(), 100'000);
    EXPECT_EQ(node.run(std::vector<std::string_view>{"RESTORE", "{a}target", "0", payload, "REPLACE"}), kRefused)
        << key;
  }
  EXPECT_EQ(node.run("GET {a}target"), "$3|old|");
  for (const char* key : {"{a}hash", "{a}stream", "{a}integers", "{a}zfat"}) {
    EXPECT_EQ(node.run(std::vector<std::string_view>{"RESTORE", "{a}target", "0", payload_of(key), "REPLACE"}), "+OK|");
  }
}

TEST_F(NoRoom, SmallResultsOfLargeValuesAreNotRefused) {
  const Step steps[] = {
      {"SETRANGE {a}string 2000001 y", ":2000002|"},
      {"SETBIT {a}string 16000000 1", ":0|"},
      {"APPEND {a}string z", ":2000003|"},
      {"RENAME {a}string {a}other", "+OK|"},
      {"COPY {a}set {a}target", ":0|"},
      {"SINTERSTORE {a}target {a}set {a}fat", ":0|"},
      {"SDIFF {a}set {a}set", "*0|"},
      {"ZINTERSTORE {a}target 2 {a}zset {a}fat", ":0|"},
      {"ZRANGESTORE {a}target {a}zset 0 1", ":2|"},
      {"SORT {a}list BY nosort LIMIT 0 2 STORE {a}target", ":2|"},
      {"HRANDFIELD {a}hash -2", "*2|$1|f|$1|f|"},
  };
  run_steps(node, steps);
}

TEST_F(NoRoom, SmallerSizesAddUpInATransaction) {
  EXPECT_EQ(node.run("SETRANGE {a}1 600000 x"), ":600001|");
  EXPECT_EQ(node.run("SETRANGE {a}2 600000 x"), ":600001|");
  node.in_exec = true;
  node.run("SETRANGE {a}3 600000 x");
  EXPECT_EQ(node.run("SETRANGE {a}4 600000 x"), kRefused);
}

TEST_F(NoRoom, ThePrimaryIsObeyed) {
  node.from_primary = true;
  const Step steps[] = {
      {"SETRANGE {a}target 3000000 x", ":3000001|"},   {"COPY {a}set {a}target REPLACE", ":1|"},
      {"SUNIONSTORE {a}target {a}set {a}fat", ":31|"}, {"ZUNIONSTORE {a}target 1 {a}zset", ":30|"},
      {"SORT {a}list ALPHA STORE {a}target", ":30|"},
  };
  run_steps(node, steps);
  EXPECT_EQ(node.run(std::vector<std::string_view>{"RESTORE", "{a}new", "0", payload_of("{a}set")}), "+OK|");
}

}  // namespace
}  // namespace guccho::commands::testing
