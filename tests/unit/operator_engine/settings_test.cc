// Live settings on the fake world: what reaches the nodes, what is refused, and what the status says.
#include <nlohmann/json.hpp>

#include "tests/unit/operator_engine/live_driver.h"

namespace guccho::ops {
namespace {

using testing::HasSubstr;

TEST(Settings, ANewClusterNeverRunsWithLess) {
  LiveDriver d([](RedisClusterSpec& spec) { spec.tls = {.secret_name = "tls"}; });
  d.rounds(5);
  EXPECT_EQ(d.count("ensure_shard"), 0) << "its certificate is missing";
  const KeyPair authority = make_authority("given", d.world.now()).value();
  d.world.sources.tls = {make_certificate(authority, {.names = {"c.default.svc"}}, d.world.now()).value(),
                         authority.certificate};
  ASSERT_TRUE(d.settle()) << d.story();
  EXPECT_EQ(d.count("set_settings"), 0) << "the nodes started with all of it";
  EXPECT_EQ(d.status().live->node_tls, NodeTls::kAll);
  EXPECT_EQ(d.status().live->client_tls, "Required");
  EXPECT_EQ(d.status().live->certificate_serial, serial_of(d.world.sources.tls->pair.certificate));
}

TEST(Settings, AClusterKeepsTheTlsBetweenNodesThatItBeganWith) {
  for (const NodeTls first : {NodeTls::kNone, NodeTls::kBus, NodeTls::kAll}) {
    LiveDriver d;
    d.world.sources.node_tls = first;
    ASSERT_TRUE(d.settle()) << d.story();
    EXPECT_EQ(d.count("set_settings"), 0) << "the nodes started with it";
    // The operator's default changes, and then the record is lost.
    d.world.sources.node_tls = first == NodeTls::kAll ? NodeTls::kNone : NodeTls::kAll;
    for (const bool loses_record : {false, true}) {
      if (loses_record) d.world.stored.reset();
      ASSERT_TRUE(d.finish()) << d.story();
      EXPECT_EQ(d.world.stored->default_node_tls, first);
      EXPECT_EQ(d.status().live->node_tls, first);
      EXPECT_EQ(d.status().live->client_tls, "None");
    }
  }
}

TEST(Settings, TheOperatorOfTheLastReleaseReadsAllAsBus) {
  LiveDriver d;
  ASSERT_TRUE(d.settle());
  nlohmann::json memory = nlohmann::json::parse(print_memory(*d.world.stored));
  ASSERT_EQ(memory.erase("encryptsLinks"), 1U);
  const auto record = parse_record(config::print_live_settings(d.world.stored->live), memory.dump());
  EXPECT_EQ(record.value().default_node_tls, NodeTls::kBus);
}

TEST(Settings, OnlySomeDirectivesRestartNodes) {
  LiveDriver d;
  ASSERT_TRUE(d.settle());
  d.change([](RedisCluster& c) { c.spec.config["hz"] = "20"; });
  d.rounds(1);
  EXPECT_EQ(d.status().phase, Phase::kReconciling);
  ASSERT_TRUE(d.settle());
  EXPECT_EQ(d.count("restart"), 0);
  d.change([](RedisCluster& c) { c.spec.config["databases"] = "4"; });
  d.rounds(1);
  EXPECT_THAT(d.status().live->need_restart, testing::ElementsAre("databases"));
  ASSERT_TRUE(d.settle());
  EXPECT_EQ(d.count("restart"), 3);
  EXPECT_THAT(d.status().live->need_restart, testing::IsEmpty());
  for (const config::LiveSettings& node : d.of_nodes()) EXPECT_EQ(node.directives.at("hz"), "20");
}

TEST(Settings, ARefusedDirectiveReachesNoNodeAndHoldsNoPasswordUp) {
  LiveDriver d([](RedisClusterSpec& spec) { spec.config["hz"] = "20"; });
  ASSERT_TRUE(d.settle());
  d.change([](RedisCluster& c) { c.spec.config = {{"hz", "30"}, {"maxmemory-policy", "lru"}}; });
  d.give_password("second");
  d.rounds(10);
  EXPECT_THAT(d.message_of("Stalled"), HasSubstr("ConfigInvalid: spec.config.maxmemory-policy: "));
  for (const config::LiveSettings& node : d.of_nodes()) EXPECT_EQ(node.directives.at("hz"), "20");
  EXPECT_EQ(d.shown_password(), "second");
  d.change([](RedisCluster& c) { c.spec.config.erase("maxmemory-policy"); });
  EXPECT_TRUE(d.settle()) << d.story();
}

TEST(Settings, ADirectiveReachesOnlyOneReplicaUntilThatServes) {
  LiveDriver d;
  ASSERT_TRUE(d.settle());
  const auto with_directive = [&d] {
    std::vector<SimNode*> nodes = d.world.nodes().all();
    std::erase_if(nodes, [](const SimNode* node) { return !node->live.directives.contains("hz"); });
    return nodes;
  };
  d.change([](RedisCluster& c) { c.spec.config["hz"] = "20"; });
  d.rounds(1);
  ASSERT_EQ(with_directive().size(), 1U);
  const InstanceId canary = with_directive().front()->place;
  EXPECT_TRUE(with_directive().front()->slots().empty());
  d.world.freeze(canary, true);
  d.rounds(320);
  EXPECT_THAT(d.message_of("ConfigInvalid"), HasSubstr("did not serve with the new directives"));
  EXPECT_EQ(with_directive().size(), 1U);
  d.world.freeze(canary, false);
  d.change([](RedisCluster& c) { c.spec.config.clear(); });
  ASSERT_TRUE(d.settle()) << d.story();
  EXPECT_TRUE(with_directive().empty());
}

TEST(Settings, DurabilityIsSwitchedWithoutARestart) {
  LiveDriver d;
  ASSERT_TRUE(d.settle());
  for (const bool on : {true, false}) {
    d.change([on](RedisCluster& c) { c.spec.acknowledge = on ? Acknowledge::kPrimary : Acknowledge::kAuto; });
    ASSERT_TRUE(d.settle()) << d.story();
    for (const config::LiveSettings& node : d.of_nodes()) EXPECT_EQ(node.directives.contains("acknowledge"), on);
  }
  EXPECT_EQ(d.count("restart"), 0);
}

TEST(Settings, OnlyANewClusterServesItsOtherShardsByDefault) {
  const std::string name = "cluster-require-full-coverage";
  LiveDriver upgraded;
  ASSERT_TRUE(upgraded.settle());
  upgraded.world.stored->isolates_shards = false;
  ASSERT_TRUE(upgraded.finish());
  EXPECT_FALSE(upgraded.of_nodes().front().directives.contains(name));
  LiveDriver d;
  ASSERT_TRUE(d.settle());
  EXPECT_EQ(d.of_nodes().front().directives.at(name), "no");
  d.change([&](RedisCluster& c) { c.spec.config[name] = "yes"; });
  ASSERT_TRUE(d.settle());
  EXPECT_EQ(d.of_nodes().front().directives.at(name), "yes");
}

// How many nodes have the directive.
long acknowledging(LiveDriver& d) {
  return std::ranges::count_if(d.of_nodes(), [](const auto& node) { return node.directives.contains("acknowledge"); });
}

TEST(Settings, TwoNodesTakeAcknowledgeReplica) {
  LiveDriver d([](RedisClusterSpec& spec) { spec.replicas_per_primary = 1; });
  ASSERT_TRUE(d.settle());
  d.change([](RedisCluster& c) { c.spec.acknowledge = Acknowledge::kReplica; });
  ASSERT_TRUE(d.settle()) << d.story();
  EXPECT_EQ(acknowledging(d), 2);
}

TEST(Settings, TheAofIsSyncedByMachinesUnlessTheSpecSaysOtherwise) {
  LiveDriver d([](RedisClusterSpec& spec) { spec.persistence.mode = PersistenceMode::kLog; });
  ASSERT_TRUE(d.settle()) << d.story();
  for (const config::LiveSettings& node : d.of_nodes()) EXPECT_EQ(node.directives.at("appendfsync"), "auto");
  d.change([](RedisCluster& c) { c.spec.config["appendfsync"] = "everysec"; });
  ASSERT_TRUE(d.settle()) << d.story();
  for (const config::LiveSettings& node : d.of_nodes()) EXPECT_EQ(node.directives.at("appendfsync"), "everysec");
}

TEST(Settings, ARefusalStopsAtThatNode) {
  LiveDriver d;
  ASSERT_TRUE(d.settle());
  d.world.settings_refusal = [](InstanceId place, const config::LiveSettings& settings) {
    return place.ordinal == 1 && settings.directives.contains("maxclients") ? "too many for this machine" : "";
  };
  d.change([](RedisCluster& c) { c.spec.config["maxclients"] = "99999"; });
  d.rounds(20);  // 0-2 is the canary, and takes it
  EXPECT_EQ(d.message_of("SettingsRefused"), "NodeRefuses: 0-1: too many for this machine");
  EXPECT_FALSE(d.of_nodes().at(1).directives.contains("maxclients"));
  d.change([](RedisCluster& c) { c.spec.config.clear(); });
  EXPECT_TRUE(d.settle()) << d.story();
}

TEST(Settings, ASilentNodeKeepsANewPasswordFromApplications) {
  LiveDriver d;
  ASSERT_TRUE(d.settle());
  d.world.freeze({0, 2}, true);
  d.give_password("second");
  d.rounds(10);
  d.world.skip(std::chrono::hours(2));
  d.rounds(3);
  EXPECT_EQ(d.shown_password(), "first");
  d.world.freeze({0, 2}, false);
  ASSERT_TRUE(d.settle()) << d.story();
  d.rounds(3);
  EXPECT_EQ(d.shown_password(), "second");
  EXPECT_EQ(d.nodes_that_accept("first"), 3U);
  EXPECT_GT(d.status().live->old_password_end, d.world.now());
}

TEST(Settings, AClusterThatOnlySeemsClosedSaysSo) {
  LiveDriver d;
  d.give_password(*(d.world.sources.first_password = ""));
  ASSERT_TRUE(d.settle());
  EXPECT_EQ(d.message_of("PasswordNotRequired"), "");
  d.add_user("cart", "+get");
  ASSERT_TRUE(d.settle()) << d.story();
  EXPECT_THAT(d.message_of("PasswordNotRequired"), HasSubstr("DefaultUserOpen"));
  d.give_password("second");
  ASSERT_TRUE(d.settle()) << d.story();
  EXPECT_EQ(d.nodes_that_accept(""), 3U);
  EXPECT_THAT(d.message_of("PasswordNotRequired"), HasSubstr("a grace time of 60 s"));
  ASSERT_TRUE(d.finish()) << d.story();
  EXPECT_EQ(d.nodes_that_accept(""), 0U);
  EXPECT_EQ(d.message_of("PasswordNotRequired"), "");
}

TEST(Settings, AFlawedCertificateIsNamedAndTheOldOneStays) {
  LiveDriver d([](RedisClusterSpec& spec) { spec.tls = {.secret_name = "tls"}; });
  const UnixMillis now = d.world.now();
  const KeyPair authority = make_authority("given", now).value();
  const auto issued = [&](std::vector<std::string> names, int age) {
    return make_certificate(authority, {.names = std::move(names)}, now - std::chrono::days(age)).value();
  };
  d.world.sources.names.emplace_back("*.c-nodes.default.svc");
  const KeyPair good = issued(d.world.sources.names, 0);
  d.world.sources.tls = {good, authority.certificate, "Secret tls"};
  ASSERT_TRUE(d.settle());
  const std::vector<std::pair<KeyPair, std::string>> flaws = {
      {issued(d.world.sources.names, 100), "Expired: spec.tls: Secret tls: the certificate ended at 2027-"},
      {issued(d.world.sources.names, -1), "NotYetValid"},
      {issued({"other.example"}, 0), "has none of the names c.default.svc, *.c-nodes.default.svc"},
      {issued({"c.default.svc"}, 0), "lacks *.c-nodes.default.svc, which the present one has"},
      {{issued(d.world.sources.names, 0).certificate, good.key}, "KeyMismatch"},
      {{"no certificate", good.key}, "Unreadable"}};
  for (const auto& [pair, words] : flaws) {
    d.world.sources.tls->pair = pair;
    d.rounds(3);
    EXPECT_THAT(d.message_of("CertificateInvalid"), HasSubstr(words));
    for (const config::LiveSettings& node : d.of_nodes()) EXPECT_EQ(node.clients.certificate, good.certificate);
  }
  d.world.sources.tls->pair = issued(d.world.sources.names, 0);
  ASSERT_TRUE(d.settle()) << d.story();
  EXPECT_EQ(d.of_nodes().at(0).clients.key, d.world.sources.tls->pair.key);
}

TEST(Settings, APausedClusterGetsItsCertificateRenewedAndNothingElse) {
  LiveDriver d([](RedisClusterSpec& spec) { spec.tls.emplace(); });
  d.world.sources.tls.emplace();
  ASSERT_TRUE(d.settle());
  const config::LiveSettings before = d.of_nodes().at(0);
  d.change([](RedisCluster& c) {
    c.spec.paused = true;
    c.spec.config["hz"] = "20";
  });
  d.world.skip(std::chrono::days(kCertificateDays - 1));
  d.rounds(3);
  EXPECT_FALSE(ends_within(d.of_nodes().at(0).clients.certificate, kRenewWithDaysLeft, d.world.now()));
  EXPECT_EQ(d.of_nodes().at(0).directives, before.directives);
}

TEST(Settings, AUserWithWrongRulesKeepsItsOldOnesAndHarmsNoOther) {
  LiveDriver d;
  d.world.settings_refusal = [](InstanceId, const config::LiveSettings& settings) {
    return settings.users.contains("cart") && settings.users.at("cart").rules == "+gett" ? "Unknown command" : "";
  };
  d.add_user("cart", " +get \t ~cart:*");
  d.add_user("default", "+get");
  ASSERT_TRUE(d.finish());
  EXPECT_TRUE(d.world.verdicts.at("cart").ready);
  EXPECT_EQ(d.world.verdicts.at("default").reason, "NameReserved");
  d.add_user("other", "+set");
  for (const char* rules : {"+gett", "+get >secret", "NoPass", "reset on", "#abc"}) {
    d.world.sources.users->at(0).user.rules = rules;
    ASSERT_TRUE(d.finish());
    EXPECT_EQ(d.world.verdicts.at("cart").reason, "RulesInvalid") << rules;
    EXPECT_THAT(d.world.verdicts.at("cart").message, testing::Not(HasSubstr("secret")));
    EXPECT_EQ(d.of_nodes().at(0).users.at("cart").rules, "+get ~cart:*");
  }
  EXPECT_TRUE(d.world.verdicts.at("other").ready);
  d.world.sources.users.reset();
  ASSERT_TRUE(d.finish());
  EXPECT_EQ(d.of_nodes().at(0).users.size(), 3U) << "an unknown list deletes nobody";
  d.world.sources.users.emplace();
  ASSERT_TRUE(d.finish());
  EXPECT_EQ(d.of_nodes().at(0).users.size(), 1U);
}

TEST(Settings, AListenerNeedsAPasswordAndANewShardItsAddress) {
  LiveDriver d([](RedisClusterSpec& spec) { spec.listeners = {{.name = "public", .to_nodes = true}}; });
  d.world.sources.listeners = {{"public", {.nodes = {{"n0", {"a.example", 1}}}}}};
  d.give_password(*(d.world.sources.first_password = ""));
  d.rounds(40);
  EXPECT_THAT(d.message_of("ListenerRefused"), HasSubstr("NoPassword"));
  d.give_password("second");
  ASSERT_TRUE(d.settle()) << d.story();
  EXPECT_TRUE(d.world.stored->live.listeners.empty()) << "clients without a password still come in";
  ASSERT_TRUE(d.finish());
  EXPECT_EQ(d.of_nodes().at(0).listeners.size(), 1U);

  d.world.sources.host_names = {{{0, 0}, "n0"}, {{1, 0}, "n1"}};
  d.change([](RedisCluster& c) { c.spec.primaries = 2; });
  d.rounds(60);
  EXPECT_EQ(d.count("migrate"), 0);
  d.world.sources.listeners->at("public").nodes["n1"] = {"b.example", 1};
  ASSERT_TRUE(d.settle(1000)) << d.story();
  EXPECT_EQ(d.status().primaries, 2);
}

TEST(Settings, ANodeGetsItsMachinesZoneAlsoAfterARestart) {
  LiveDriver d;
  ASSERT_TRUE(d.settle());
  const long before = d.count("set config");
  d.world.set_zone({0, 1}, "east");
  d.world.kill({0, 1});
  d.rounds(10);
  EXPECT_EQ(d.world.nodes().find({0, 1})->zone(), "east");
  EXPECT_EQ(d.count("set config"), before + 1);
}

}  // namespace
}  // namespace guccho::ops
