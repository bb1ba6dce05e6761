// What came after Redis 7.2, which no redis-server of Debian can be asked about. The expected replies and their
// sources:
//   SET IFEQ            https://valkey.io/commands/set/
//   DELIFEQ             https://valkey.io/commands/delifeq/
//   CLUSTER SLOT-STATS  https://valkey.io/commands/cluster-slot-stats/
#include "tests/unit/commands/harness.h"

namespace guccho::commands {
namespace {

using testing::Node;
using testing::run_steps;
using testing::Step;

TEST(Newer, WhatValkeyReadsOtherwiseIsReplicatedInOtherWords) {
  Node node;
  run_steps(node, std::vector<Step>{
      {"ZADD z 0x1F 0x1F 0.1 b", ":2|", "ZADD z 31 0x1F 0.1 b", "zadd z"},
      {"ZSCORE z b", "$3|0.1|"},
      {"ZREMRANGEBYSCORE z (0x10 inf", ":1|", "ZREMRANGEBYSCORE z (16 inf", "zremrangebyscore z"},
      {"ZRANGESTORE z z -inf inf BYSCORE LIMIT -1 7", ":0|", "DEL z", "del z"},
  });
}

TEST(Newer, Increx) {
  Node node;
  run_steps(node, std::vector<Step>{
      {"INCREX k BYINT 5 UBOUND 3 EX 1", "*2|:0|:0|", "", ""},
      {"INCREX k", "*2|:1|:1|", "SET k 1 KEEPTTL", "incrby k"},
      {"INCREX k BYINT 5 UBOUND 3 SATURATE EX 1 ENX", "*2|:3|:2|", "SET k 3 PXAT 1700000001000", "incrby k; expire k"},
      {"INCREX k BYINT 0 PXAT 1 ENX", "*2|:3|:0|", "SET k 3 KEEPTTL", "incrby k"},
      {"INCREX k LBOUND 10 SATURATE PERSIST", "*2|:10|:7|", "SET k 10", "incrby k; persist k"},
      {"INCREX k BYINT 9223372036854775807", "*2|:10|:0|", "", ""},
      {"INCREX k BYINT 9223372036854775807 SATURATE", "*2|:9223372036854775807|:9223372036854775797|"},
      {"INCREX k UBOUND -5 SATURATE", "-ERR applied increment would overflow|", "", ""},
      {"INCREX k BYINT -7 EXAT 1", "*2|:9223372036854775800|:-7|", "DEL k", "del k"},
      {"INCREX k BYFLOAT 10 UBOUND 2.25 SATURATE", "*2|$4|2.25|$4|2.25|", "SET k 2.25 KEEPTTL", "incrbyfloat k"},
      {"INCREX k", "-ERR value is not an integer or out of range|"},
      {"INCREX k BYFLOAT inf", "-ERR BYFLOAT increment cannot be Infinity|"},
      {"INCREX k BYFLOAT 1 UBOUND x", "-ERR UBOUND is not a valid float|"},
      {"INCREX k LBOUND 2 UBOUND 1", "-ERR LBOUND can't be greater than UBOUND|"},
      {"INCREX k ENX", "-ERR ENX flag requires an expiration|"},
      {"INCREX k EX 1 PERSIST", "-ERR syntax error|"},
      {"INCREX k BYINT 1 BYFLOAT 1", "-ERR syntax error|"},
  });
}

TEST(Newer, AggregateCount) {
  Node node;
  run_steps(node, std::vector<Step>{
      {"ZADD {z}a 5 x 6 y", ":2|"},
      {"SADD {z}b y z", ":2|"},
      {"ZUNION 2 {z}a {z}b WEIGHTS 2 0.5 AGGREGATE COUNT WITHSCORES", "*6|$1|z|$3|0.5|$1|x|$1|2|$1|y|$3|2.5|"},
      {"ZINTERSTORE {z}c 2 {z}a {z}b AGGREGATE count", ":1|"},
      {"ZSCORE {z}c y", "$1|2|"},
  });
}

TEST(Newer, Lmovem) {
  Node node;
  run_steps(node, std::vector<Step>{
      {"LMOVEM {l}a {l}b LEFT LEFT", "*0|", "", ""},
      {"RPUSH {l}a 1 2 3 4 5", ":5|"},
      {"LMOVEM {l}a {l}b LEFT LEFT EXACTLY 6 BULK", "$-1|", "", ""},
      {"LMOVEM {l}a {l}b LEFT LEFT COUNT 2 OBO", "*2|$1|2|$1|1|", "LPOP {l}a 2; LPUSH {l}b 1 2", "lpush {l}b; lpop {l}a"},
      {"LMOVEM {l}a {l}b RIGHT RIGHT COUNT 9 BULK", "*3|$1|3|$1|4|$1|5|", "RPOP {l}a 9; RPUSH {l}b 3 4 5",
       "rpush {l}b; rpop {l}a; del {l}a"},
      {"PEXPIRE {l}b 1000", ":1|"},
      {"LMOVEM {l}b {l}b LEFT LEFT EXACTLY 5 OBO", "*5|$1|5|$1|4|$1|3|$1|1|$1|2|",
       "LPOP {l}b 5; LPUSH {l}b 2 1 3 4 5; PEXPIREAT {l}b 1700000001000", "lpush {l}b; lpop {l}b"},
      {"PTTL {l}b", ":1000|"},
      {"LMOVEM {l}b {l}a LEFT LEFT COUNT 0 OBO", "-ERR count should be greater than 0|"},
      {"LMOVEM {l}b {l}a LEFT LEFT COUNT 1", "-ERR syntax error|"},
  });
}

TEST(Newer, SetIfeq) {
  Node node;
  run_steps(node, std::vector<Step>{
                      {"SET k new IFEQ old", "$-1|", "", ""},
                      {"EXISTS k", ":0|"},
                      {"SET k old", "+OK|", "SET k old", "set k"},
                      {"SET k new IFEQ other", "$-1|", "", ""},
                      {"SET k new IFEQ old", "+OK|", "SET k new", "set k"},
                      {"SET k 2 ifeq new GET", "$3|new|", "SET k 2", "set k"},
                      {"SET k 3 IFEQ x GET", "$1|2|", "", ""},
                      {"SET none 3 IFEQ x GET", "$-1|", "", ""},
                      // An integer is compared by its text.
                      {"SET k 3 IFEQ 2 PX 1000", "+OK|", "SET k 3 PXAT 1700000001000", "set k; expire k"},
                      {"SET k 3 IFEQ 3 PXAT 1700000002000", "+OK|", "SET k 3 PXAT 1700000002000", "set k; expire k"},
                      {"SET k 4 IFEQ 3 KEEPTTL", "+OK|", "SET k 4 KEEPTTL", "set k"},
                      {"PEXPIRETIME k", ":1700000002000|"},
                      {"SET k 5 IFEQ 4", "+OK|", "SET k 5", "set k"},
                      {"PTTL k", ":-1|"},
                      {"SET k v NX IFEQ 5", "-ERR syntax error|", "", ""},
                      {"SET k v IFEQ 5 XX", "-ERR syntax error|", "", ""},
                      {"SET k v IFEQ", "-ERR syntax error|", "", ""},
                      {"SET k v IFEQ 5 IFEQ 5", "-ERR syntax error|", "", ""},
                      {"HSET h f v", ":1|"},
                      {"SET h v IFEQ x", "-WRONGTYPE Operation against a key holding the wrong kind of value|"},
                      {"SET h v IFEQ x GET", "-WRONGTYPE Operation against a key holding the wrong kind of value|"},
                  });
}

// From here to Delifeq: replies as redis-server 8.8 gave them.
TEST(Newer, ConditionsOnValueAndDigest) {
  Node node;
  run_steps(node, std::vector<Step>{
      {"SET k hello IFNE x", "+OK|", "SET k hello", "set k"},
      {"DIGEST k", "$16|9555e8555c62dcfd|"},
      {"DIGEST none", "$-1|"},
      {"SET k x IFNE hello", "$-1|", "", ""},
      {"SET k x IFDNE 9555E8555C62DCFD", "$-1|", "", ""},
      {"SET k x IFDEQ 1 GET", "-ERR must be exactly 16 hexadecimal characters|", "", ""},
      {"SET k x IFDEQ 9555e8555c62dcfd GET", "$5|hello|", "SET k x", "set k"},
      {"DELEX k IFEQ y", ":0|", "", ""},
      {"DELEX k IF y", "-ERR Invalid condition. Use IFEQ, IFNE, IFDEQ, or IFDNE|", "", ""},
      {"DELEX k IFNE y", ":1|", "DEL k", "del k"},
      {"DELEX k IFNE y", ":0|", "", ""},
      {"RPUSH k a", ":1|"},
      {"DELEX k IFEQ a", "-ERR Key should be of string type if conditions are specified|", "", ""},
      {"DELEX k", ":1|", "DEL k", "del k"},
  });
}

TEST(Newer, BitOperations) {
  Node node;
  // All eight combinations of three bits.
  run_steps(node, std::vector<Step>{{"BITFIELD {k}a SET u8 0 240", "*1|:0|"}, {"BITFIELD {k}b SET u8 0 204", "*1|:0|"}, {"BITFIELD {k}c SET u8 0 170", "*1|:0|"},
      {"BITOP DIFF {k}d {k}a", "-ERR BITOP DIFF must be called with at least two source keys.|", "", ""}});
  for (const auto& [name, bits] : {std::pair{"DIFF", 0b00010000}, {"DIFF1", 0b00001110}, {"ANDOR", 0b11100000}, {"ONE", 0b00010110}}) {
    EXPECT_EQ(node.run(std::string("BITOP ") + name + " {k}d {k}a {k}b {k}c {k}none"), ":1|");
    EXPECT_EQ(node.run("BITFIELD {k}d GET u8 0"), "*1|:" + std::to_string(bits) + "|") << name;
  }
}

TEST(Newer, EntriesThatGroupsNeed) {
  Node node;
  for (int id = 1; id <= 8; ++id) node.run("XADD s " + std::to_string(id) + " f v");
  node.run("XGROUP CREATE s g 0");
  node.run("XREADGROUP GROUP g c COUNT 7 STREAMS s >");
  run_steps(node, std::vector<Step>{
                      {"XLEN s", ":8|"},
                      {"XDELEX s ACKED IDS 3 0-1 1 8", "*3|:-1|:2|:2|", "", ""},
                      {"XDELEX s IDS 2 1", "-ERR The `numids` parameter must match the number of arguments|", "", ""},
                      {"XDELEX s IDS 1 1", "*1|:1|", "XDEL s 1-0", "xdel s"},
                      {"XDELEX s IDS 1 1 DELREF", "*1|:-1|", "XACK s g 1-0", ""},
                      {"XACKDEL s none IDS 1 2", "*1|:-1|", "", ""},
                      {"XACKDEL s g ACKED IDS 2 2 8", "*2|:1|:-1|", "XACK s g 2-0; XDEL s 2-0", "xdel s"},
                      {"XACK s g 3 5", ":2|"},
                      {"XTRIM s MAXLEN 0 ACKED", ":2|", "XDEL s 5-0; XTRIM s MAXLEN 4", "xtrim s"},
                      {"XADD s DELREF MINID 6 9 f v", "$3|9-0|", "XADD s 9-0 f v; XACK s g 4-0; XTRIM s MAXLEN 4",
                       "xadd s; xtrim s"},
                      {"XTRIM s MAXLEN 3 KEEPREF", ":1|", "XTRIM s MAXLEN 3", "xtrim s"},
                  });
}

TEST(Newer, Delifeq) {
  Node node;
  run_steps(node, std::vector<Step>{
                      {"SET mykey abc123", "+OK|"},
                      {"DELIFEQ mykey xyz", ":0|", "", ""},
                      {"DELIFEQ mykey abc123", ":1|", "DEL mykey", "del mykey"},
                      {"DELIFEQ mykey abc123", ":0|", "", ""},
                      {"SET n 12", "+OK|"},
                      {"DELIFEQ n 12", ":1|"},
                      {"HSET h f v", ":1|"},
                      {"DELIFEQ h x", "-WRONGTYPE Operation against a key holding the wrong kind of value|"},
                      {"DELIFEQ h", "-ERR wrong number of arguments for 'delifeq' command|"},
                  });
}

TEST(Newer, SlotStats) {
  Node node;
  auto slots = std::make_shared<cluster::SlotTable>();
  slots->owner.fill(0);
  slots->owner[3] = cluster::kNoNode;
  node.host.cluster_view->slots = slots;
  node.run("SET a 1");  // slot 15495
  node.run("SET {a}2 1");
  node.run("SET foo 1");  // slot 12182
  run_steps(
      node,
      std::vector<Step>{
          {"CLUSTER SLOT-STATS SLOTSRANGE 0 1", "*2|*2|:0|*2|$9|key-count|:0|*2|:1|*2|$9|key-count|:0|"},
          {"CLUSTER SLOT-STATS SLOTSRANGE 2 4", "*2|*2|:2|*2|$9|key-count|:0|*2|:4|*2|$9|key-count|:0|"},
          {"CLUSTER SLOT-STATS SLOTSRANGE 15495 15495", "*1|*2|:15495|*2|$9|key-count|:2|"},
          {"CLUSTER SLOT-STATS ORDERBY key-count LIMIT 2",
           "*2|*2|:15495|*2|$9|key-count|:2|*2|:12182|*2|$9|key-count|:1|"},
          {"CLUSTER SLOT-STATS ORDERBY KEY-COUNT desc LIMIT 3",
           "*3|*2|:15495|*2|$9|key-count|:2|*2|:12182|*2|$9|key-count|:1|*2|:0|*2|$9|key-count|:0|"},
          {"CLUSTER SLOT-STATS ORDERBY key-count ASC LIMIT 1", "*1|*2|:0|*2|$9|key-count|:0|"},
          {"CLUSTER SLOT-STATS SLOTSRANGE 2 1", "-ERR Start slot number 2 is greater than end slot number 1|"},
          {"CLUSTER SLOT-STATS SLOTSRANGE 0 16384", "-ERR Invalid or out of range slot|"},
          {"CLUSTER SLOT-STATS SLOTSRANGE 0 1 2",
           "-ERR unknown subcommand or wrong number of arguments for 'SLOT-STATS'. Try CLUSTER HELP.|"},
          {"CLUSTER SLOT-STATS ORDERBY cpu-usec", "-ERR Unrecognized sort metric for ORDERBY.|"},
          {"CLUSTER SLOT-STATS ORDERBY key-count LIMIT 0",
           "-ERR Limit has to lie in between 1 and 16384 (maximum number of slots).|"},
          {"CLUSTER SLOT-STATS ORDERBY key-count ASC DESC", "-ERR Multiple filters of the same type are disallowed.|"},
          {"CLUSTER SLOT-STATS ORDERBY key-count x", "-ERR syntax error|"},
      });
  node.config.cluster_slot_stats_enabled = true;
  run_steps(node, std::vector<Step>{
                      {"CLUSTER SLOT-STATS SLOTSRANGE 1 1",
                       "*1|*2|:1|*8|$9|key-count|:0|$8|cpu-usec|:2|$16|network-bytes-in|:30|$17|network-bytes-out|:5|"},
                      {"CLUSTER SLOT-STATS ORDERBY network-bytes-out LIMIT 1",
                       "*1|*2|:1|*8|$9|key-count|:0|$8|cpu-usec|:2|$16|network-bytes-in|:30|$17|network-bytes-out|:5|"},
                      {"CLUSTER SLOT-STATS ORDERBY cpu-usec ASC LIMIT 1",
                       "*1|*2|:0|*8|$9|key-count|:0|$8|cpu-usec|:0|$16|network-bytes-in|:0|$17|network-bytes-out|:0|"},
                      {"CLUSTER SLOT-STATS ORDERBY memory", "-ERR Unrecognized sort metric for ORDERBY.|"},
                  });
}

}  // namespace
}  // namespace guccho::commands
