// A primary is judged by its answers. In each cluster, node 3 is the replica of node 0.
#include <gtest/gtest.h>

#include <algorithm>

#include "node/cluster/links/health_note.h"
#include "tests/unit/cluster/fabric.h"

namespace guccho::cluster::health_test {
namespace {

constexpr uint16_t kClientPort = 7000;
constexpr uint16_t kBusPort = 17000;

bool is_replaced(const Fabric& f) {
  return f.owner(1, 0) == 3U;
}

void stall(Fabric& f, size_t node, Millis duration) {
  f.peers[node].frozen = f.peers[node].kernel_accepts = true;
  f.run(duration);
  f.peers[node].frozen = false;
  if (f.view(node).self().is_primary()) f.step(node, WasAbsent{.number = 1, .duration = duration});
}

void report_port_for(Fabric& f, size_t observer, size_t primary, Millis time) {
  for (const Instant end = f.now + time; f.now < end; f.run(Millis(100))) f.step(observer, PortFailed{f.id(primary)});
}

TEST(Health, APrimaryThatOnlySendsStopsServingAndIsReplaced) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  f.peers[0].closed_ports = {kClientPort, kBusPort};
  ASSERT_TRUE(f.run_until([&] { return f.view(3).self().is_primary(); }, Millis(5000)));
  EXPECT_FALSE(f.view(0).cluster_ok) << "it would lose the writes that it takes now";
  f.peers[0].closed_ports.clear();
  EXPECT_TRUE(f.run_until([&] { return f.all_ok() && f.view(0).self().is_replica(); }));
}

TEST(Health, OtherMessagesDoNotHideThatAPrimaryOnlySends) {
  for (int phase = 0; phase < 2000; phase += 100) {
    Fabric f;
    ASSERT_TRUE(f.form(3, 1));
    f.run(Millis(phase));
    f.peers[0].closed_ports = {kClientPort, kBusPort};
    for (const Instant end = f.now + Millis(4000); f.now < end; f.run(Millis(100)))
      f.step(0, PublishToCluster{.channel = "news", .message = "text"});
    EXPECT_TRUE(is_replaced(f)) << phase;
  }
}

TEST(Health, AFrozenPrimaryIsReplacedSoonAfterTheTimeoutAndNeverBefore) {
  std::vector<Micros> times;
  for (int phase = 0; phase < 600; phase += 20) {
    Fabric f;
    ASSERT_TRUE(f.form(3, 1));
    f.run(Millis(5000 + 7 * phase));
    stall(f, 0, Millis(850));
    f.run(Millis(5000 + phase));
    ASSERT_FALSE(is_replaced(f));
    const Instant frozen = f.now;
    f.peers[0].frozen = true;
    ASSERT_TRUE(f.run_until([&] { return is_replaced(f); }));
    times.push_back(f.now - frozen);
  }
  std::ranges::sort(times);
  EXPECT_GE(times.front(), Millis(990));
  EXPECT_LE(times[times.size() / 2], Millis(1200));
}

TEST(Health, APrimaryThatKeepsStallingHandsItsRoleOver) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  stall(f, 0, Millis(850));
  f.run(Millis(750));
  EXPECT_FALSE(is_replaced(f));
  stall(f, 0, Millis(850));
  EXPECT_TRUE(f.run_until([&] { return is_replaced(f); }, Millis(500)));
  EXPECT_TRUE(f.logged(3, "PrimaryStalls"));
}

TEST(Health, RareStallsAndStallsOfBothNodesCauseNoFailover) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  for (int i = 0; i < 10; ++i) {
    stall(f, 0, Millis(600));
    f.run(Millis(1000));
  }
  for (int i = 0; i < 10; ++i) {
    f.peers[3].frozen = f.peers[3].kernel_accepts = true;
    stall(f, 0, Millis(800));
    f.peers[3].frozen = false;
    f.run(Millis(700));
  }
  EXPECT_FALSE(is_replaced(f));
}

TEST(Health, APrimaryWhoseClientPortIsClosedHandsItsRoleOverOnce) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  f.peers[0].closed_ports = {kClientPort};
  f.peers[3].sync_blocked = true;
  report_port_for(f, 4, 0, Millis(2000));
  ASSERT_TRUE(is_replaced(f));
  EXPECT_TRUE(f.logged(3, "PrimaryPortClosed"));
  report_port_for(f, 0, 3, Millis(60'000));
  EXPECT_TRUE(is_replaced(f));
}

TEST(Health, OneObserverOrPortsClosedEverywhereCauseNoFailover) {
  Fabric f;
  ASSERT_TRUE(f.form(3, 1));
  report_port_for(f, 3, 0, Millis(10'000));
  for (Fabric::Peer& peer : f.peers) peer.closed_ports = {kClientPort};
  report_port_for(f, 3, 0, Millis(10'000));
  EXPECT_FALSE(f.logged(0, "Manual failover requested"));
}

TEST(Health, NotesAreReadBackOrIgnored) {
  Rng rng(1);
  const HealthNote note{.kind = HealthNote::Kind::kPortClosed, .about = rng.node_id(), .delay = Millis(120)};
  const bus::ModuleBody body = print_health_note(note);
  const HealthNote read = parse_health_note(body).value_or(HealthNote());
  EXPECT_TRUE(read.kind == note.kind && read.about == note.about && read.delay == note.delay);
  EXPECT_FALSE(parse_health_note({body.module_id + 1, body.type, body.payload}));
  EXPECT_FALSE(parse_health_note({body.module_id, 200, body.payload}));
  for (const std::string& bad : {std::string(), note.about.str(), note.about.str() + " -1", std::string("x 1")}) {
    EXPECT_FALSE(parse_health_note({body.module_id, body.type, bad})) << bad;
  }
}

}  // namespace
}  // namespace guccho::cluster::health_test
