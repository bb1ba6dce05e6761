// The operator is killed after each act of each rotation. The next one finishes it, and nobody is locked out meanwhile.
#include "tests/unit/operator_engine/live_driver.h"

namespace guccho::ops {
namespace {

struct Rotation {
  std::function<void(RedisClusterSpec&)> spec = {};
  std::function<void(LiveDriver&)> prepare = {};
  std::function<void(LiveDriver&)> ask;
  std::function<void(LiveDriver&, const SettingsRecord& before)> expect;
};

void kill_after_each_act(const Rotation& rotation) {
  for (int acts = 0; !testing::Test::HasFailure(); ++acts) {
    SCOPED_TRACE(acts);
    LiveDriver d(rotation.spec);
    if (rotation.prepare) rotation.prepare(d);
    ASSERT_TRUE(d.finish()) << d.story();
    const SettingsRecord before = *d.world.stored;
    rotation.ask(d);
    d.world.faults.dies_after = d.world.acts() + acts;
    for (int i = 0; i < 4; ++i) {
      d.rounds(8);
      d.world.skip(std::chrono::seconds(LiveDriver::kGraceSeconds));
    }
    const bool survived = d.world.acts() < d.world.faults.dies_after;
    d.world.faults.dies_after = -1;
    d.new_operator();
    ASSERT_TRUE(d.finish()) << d.story();
    for (const config::LiveSettings& node : d.of_nodes()) EXPECT_TRUE(node == d.world.stored->live);
    EXPECT_TRUE(d.world.stored->timers.empty());
    EXPECT_EQ(d.count("restart"), 0);
    rotation.expect(d, before);
    if (!survived) continue;
    EXPECT_GT(acts, 4);
    return;
  }
}

void expect_new_password(LiveDriver& d, const SettingsRecord& before, const std::string& user) {
  EXPECT_EQ(d.nodes_that_accept(d.shown_password(user), user), 3U);
  EXPECT_EQ(d.nodes_that_accept(*before.logins.at(user).published, user), 0U);
}

void expect_new_default(LiveDriver& d, const SettingsRecord& before) {
  expect_new_password(d, before, kDefaultLogin);
}

void with_tls(RedisClusterSpec& spec) {
  spec.tls.emplace();
}

void give_certificate(LiveDriver& d) {
  const KeyPair authority = make_authority("given", d.world.now()).value();
  d.world.sources.tls = {.pair = make_certificate(authority, {.names = d.world.sources.names}, d.world.now()).value(),
                         .authorities = authority.certificate};
}

TEST(Rotation, OfAGeneratedPassword) {
  kill_after_each_act({.ask = [](LiveDriver& d) { d.change([](RedisCluster& c) { c.rotate_password = "1"; }); },
                       .expect = expect_new_default});
}

TEST(Rotation, OfAGivenPassword) {
  kill_after_each_act({.ask = [](LiveDriver& d) { d.give_password("second"); }, .expect = expect_new_default});
}

TEST(Rotation, ToAFirstPasswordOnAnOpenBus) {
  kill_after_each_act({.spec = [](RedisClusterSpec& spec) { spec.node_tls = NodeTls::kNone; },
                       .prepare = [](LiveDriver& d) { d.give_password(*(d.world.sources.first_password = "")); },
                       .ask = [](LiveDriver& d) { d.give_password("second"); },
                       .expect = expect_new_default});
}

TEST(Rotation, OfAUsersPassword) {
  kill_after_each_act(
      {.prepare = [](LiveDriver& d) { d.add_user("cart", "+get"); },
       .ask = [](LiveDriver& d) { d.world.sources.users->at(0).user.rotate_password = "1"; },
       .expect = [](LiveDriver& d, const SettingsRecord& before) { expect_new_password(d, before, "cart"); }});
}

TEST(Rotation, OfBothAuthorities) {
  kill_after_each_act({.spec = with_tls,
                       .prepare = [](LiveDriver& d) { d.world.sources.tls.emplace(); },
                       .ask = [](LiveDriver& d) { d.change([](RedisCluster& c) { c.rotate_authority = "1"; }); },
                       .expect =
                           [](LiveDriver& d, const SettingsRecord& before) {
                             const SettingsRecord& after = *d.world.stored;
                             EXPECT_THAT(after.live.nodes.authorities,
                                         testing::ElementsAre(testing::Ne(before.node_authority.certificate)));
                             EXPECT_THAT(after.live.node_passwords,
                                         testing::ElementsAre(testing::Ne(before.node_password)));
                             EXPECT_THAT(after.published_authorities,
                                         testing::ElementsAre(testing::Ne(before.client_authority.certificate)));
                           }});
}

TEST(Rotation, FromAGivenCertificateToAnIssuedOne) {
  kill_after_each_act({.spec = [](RedisClusterSpec& spec) { spec.tls = {.secret_name = "tls"}; },
                       .prepare = give_certificate,
                       .ask =
                           [](LiveDriver& d) {
                             d.world.sources.tls.emplace();
                             d.change([](RedisCluster& c) { with_tls(c.spec); });
                           },
                       .expect =
                           [](LiveDriver& d, const SettingsRecord&) {
                             EXPECT_THAT(d.world.shown->published_authorities,
                                         testing::ElementsAre(d.world.stored->client_authority.certificate));
                           }});
}

TEST(Rotation, FromAnIssuedCertificateToAGivenOne) {
  kill_after_each_act({.spec = with_tls,
                       .prepare = [](LiveDriver& d) { d.world.sources.tls.emplace(); },
                       .ask =
                           [](LiveDriver& d) {
                             give_certificate(d);
                             d.change([](RedisCluster& c) { c.spec.tls = {.secret_name = "tls"}; });
                           },
                       .expect =
                           [](LiveDriver& d, const SettingsRecord&) {
                             EXPECT_THAT(d.world.shown->published_authorities,
                                         testing::ElementsAre(d.world.sources.tls->authorities));
                           }});
}

TEST(Rotation, FromPlainTextToTlsEverywhere) {
  kill_after_each_act({.prepare = [](LiveDriver& d) { d.world.sources.node_tls = NodeTls::kNone; },
                       .ask =
                           [](LiveDriver& d) {
                             d.world.sources.tls.emplace();
                             d.change([](RedisCluster& c) { with_tls(c.spec); });
                           },
                       .expect =
                           [](LiveDriver& d, const SettingsRecord& before) {
                             EXPECT_EQ(before.live.bus, config::BusTls::kAccepted);
                             EXPECT_EQ(d.status().live->node_tls, NodeTls::kAll);
                             EXPECT_EQ(d.status().live->client_tls, "Required");
                           }});
}

TEST(Rotation, FromTlsEverywhereToPlainText) {
  kill_after_each_act({.spec = with_tls,
                       .prepare = [](LiveDriver& d) { d.world.sources.tls.emplace(); },
                       .ask =
                           [](LiveDriver& d) {
                             d.change([](RedisCluster& c) {
                               c.spec.tls.reset();
                               c.spec.node_tls = NodeTls::kNone;
                             });
                           },
                       .expect =
                           [](LiveDriver& d, const SettingsRecord&) {
                             EXPECT_EQ(d.world.stored->live.bus, config::BusTls::kAccepted);
                             EXPECT_EQ(d.status().live->client_tls, "None");
                           }});
}

TEST(Rotation, AfterTheRecordWasLost) {
  kill_after_each_act({.spec = with_tls,
                       .prepare =
                           [](LiveDriver& d) {
                             d.world.sources.tls.emplace();
                             d.add_user("cart", "+get");
                           },
                       .ask = [](LiveDriver& d) { d.world.stored.reset(); },
                       .expect =
                           [](LiveDriver& d, const SettingsRecord& before) {
                             EXPECT_EQ(d.world.shown->logins, before.logins);
                             EXPECT_EQ(d.status().live->client_tls, "Required");
                             EXPECT_EQ(d.world.stored->live.nodes.authorities.size(), 1U);
                           }});
}

}  // namespace
}  // namespace guccho::ops
