// A primary does not resume its writes while a replica may still win by that pause.
#include <gtest/gtest.h>

#include <algorithm>
#include <memory>

#include "tests/unit/cluster/fabric.h"

namespace guccho::cluster::pause_test {
namespace {

constexpr size_t kPrimary = 0;
constexpr size_t kFirst = 3;  // the primary's replicas
constexpr size_t kSecond = 6;
const Millis kTimeout = Config().manual_failover_timeout;

class Pause : public testing::Test {
 protected:
  void form(Millis node_timeout) {
    Config config;
    config.node_timeout = node_timeout;
    ASSERT_TRUE(f.form(3, 2, config));
    ASSERT_EQ(f.view(kSecond).self().primary_id, f.id(kPrimary));
    f.run(Millis(3000));
  }
  // The other voters do not answer, so an election stays open.
  void freeze_voters(bool frozen) { f.peers[1].frozen = f.peers[2].frozen = frozen; }
  void order(size_t replica) { ASSERT_EQ(f.request(replica, request::Failover{}), "OK"); }
  bool stands(size_t replica) const { return f.logged(replica, "Starting a failover election"); }
  bool has_resumed() const {
    return std::ranges::any_of(f.peers[kPrimary].effects,
                               [](const Effect& e) { return std::holds_alternative<ResumeWrites>(e); });
  }

  Fabric f;
};

TEST_F(Pause, ASecondRequestExtendsIt) {
  form(Millis(15'000));
  freeze_voters(true);
  order(kFirst);
  ASSERT_TRUE(f.run_until([&] { return stands(kFirst); }));
  f.run(Millis(2000));
  order(kSecond);
  f.run(kTimeout);
  EXPECT_TRUE(stands(kSecond));
  EXPECT_FALSE(has_resumed());
  EXPECT_TRUE(f.run_until([&] { return has_resumed(); }, Millis(1000)));
}

TEST_F(Pause, LastsAsLongAsTheReplicasTimeout) {
  form(Millis(15'000));
  Config patient = f.peers[kFirst].config;
  patient.manual_failover_timeout = 2 * kTimeout;
  f.step(kFirst, ConfigChanged{patient});
  freeze_voters(true);
  order(kFirst);
  f.run(2 * kTimeout);
  EXPECT_TRUE(stands(kFirst));
  EXPECT_FALSE(has_resumed());
}

TEST_F(Pause, OutlastsTheReelectionOfThePrimary) {
  form(Millis(500));
  order(kFirst);
  const Instant deadline = f.now + kTimeout;
  ASSERT_TRUE(f.run_until([&] { return stands(kFirst); }));
  f.peers[kFirst].frozen = true;
  ASSERT_TRUE(f.run_until([&] { return f.logged(kPrimary, "was elected again"); }, kTimeout / 2));
  ASSERT_TRUE(f.run_until([&] { return has_resumed(); }));
  EXPECT_GT(f.now, deadline);
}

TEST_F(Pause, AReplicaDoesNotRelyOnAMessageAboutAnEarlierPause) {
  form(Millis(15'000));
  freeze_voters(true);
  f.peers[kFirst].sync_blocked = true;
  f.run(Millis(200));
  order(kFirst);
  ASSERT_TRUE(f.run_until([&] { return has_resumed(); }));
  const auto& sent = f.peers[kPrimary].sent;
  const auto late = std::make_shared<const bus::Message>(*std::ranges::find_if(sent, [](const bus::Message& m) {
    return m.header.type == bus::MessageType::kPing && (m.header.message_flags & bus::kMessagePaused) != 0;
  }));
  f.peers[kFirst].sync_blocked = false;
  f.peers[kPrimary].frozen = f.peers[kPrimary].kernel_accepts = true;  // it does not read the new request
  order(kFirst);
  f.step(kFirst, MessageReceived{.link = LinkId(LinkId::kInbound | 999),
                                 .message = late,
                                 .remote_ip = f.peers[kPrimary].ip,
                                 .local_ip = f.peers[kFirst].ip});
  f.run(Millis(1000));
  EXPECT_FALSE(stands(kFirst));
  f.peers[kPrimary].frozen = false;
  EXPECT_TRUE(f.run_until([&] { return stands(kFirst); }, Millis(1000)));
}

TEST_F(Pause, ARestartOfThePrimaryEndsTheFailover) {
  form(Millis(15'000));
  freeze_voters(true);
  order(kFirst);
  ASSERT_TRUE(f.run_until([&] { return stands(kFirst); }));
  f.kill(kPrimary);
  f.start(kPrimary, DatasetLoaded::Outcome::kComplete);
  f.run(Millis(500));
  freeze_voters(false);
  f.run(kTimeout);
  EXPECT_TRUE(f.view(kFirst).self().is_replica());
  EXPECT_EQ(f.owner(1, 0), kPrimary);
}

}  // namespace
}  // namespace guccho::cluster::pause_test
