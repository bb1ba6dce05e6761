// The objects of live settings on the stub API server: their Secret, RedisUsers, listeners and the NetworkPolicy.
#include "node/base/clock.h"
#include "operator/settings/advance.h"
#include "tests/unit/operator_kubernetes/scene.h"

namespace guccho::ops::kubernetes {
namespace {

using testing::HasSubstr;

// Plays the engine's part for nodes that take every setting at once.
class LiveScene : public Scene {
 public:
  Advanced advanced;

  [[nodiscard]] bool settles_to(const std::function<bool()>& condition) {
    return comes_to([&] {
      keep_settings();
      return condition();
    });
  }
  void put_user(const std::string& name, json spec) {
    spec.update({{"clusterName", "shop"}, {"rules", "+get"}});
    api.put(kube::kRedisUsers, {{"metadata", {{"name", name}, {"namespace", "web"}}}, {"spec", spec}});
  }
  std::string shown(const std::string& secret, const char* key) {
    return value_in(get(kube::kSecrets, secret), key).value_or("");
  }
  // The end of a URI, after the password.
  std::string address(const std::string& secret, const char* key) {
    const std::string uri = shown(secret, key);
    return uri.substr(uri.find('@') + 1);
  }
  // Gives the cluster the user's certificate for the full names and for `more`.
  void put_certificate(std::vector<std::string> more) {
    if (authority_.key.empty()) authority_ = make_authority("users", wall_now()).value();
    more.insert(more.end(), {"shop.web.svc", "*.shop-nodes.web.svc"});
    const KeyPair pair = make_certificate(authority_, {.names = more}, wall_now()).value();
    const json data = {{"tls.crt", pair.certificate}, {"tls.key", pair.key}, {"ca.crt", authority_.certificate}};
    api.put(kube::kSecrets, as_stored({{"metadata", {{"name", "own"}, {"namespace", "web"}}}, {"stringData", data}}));
    cluster.spec.tls.emplace().secret_name = "own";
  }
  bool has_trouble(std::string_view reason) const {
    return std::ranges::count(advanced.troubles, reason, &Trouble::reason) != 0;
  }
  std::string problem_of(const std::string& user) const {
    return advanced.user_problems.contains(user) ? advanced.user_problems.at(user).message : "";
  }

 private:
  KeyPair authority_;

  void keep_settings() {
    const std::optional<SettingsRecord> stored = backend().stored_settings(cluster, {1}, kLong).value();
    const SettingsSources sources = backend().settings_sources(cluster, kLong);
    const Situation situation{.cluster = cluster,
                              .sources = sources,
                              .now = wall_now(),
                              .agreed = true,
                              .judge = [](const config::LiveSettings&) { return Judgement{Judgement::Kind::kTaken}; }};
    if (stored) advanced = advance(*stored, situation).value();
    const auto next = stored ? advanced.record : first_record(situation, true).value().record;
    if (next && next != stored) (void)backend().store_settings(cluster, *next, kLong);
  }
};

TEST(Access, TheNodesOfANewClusterUseTlsAndItsClientsNeedNone) {
  LiveScene scene;
  ASSERT_TRUE(scene.settles_to([&] { return scene.ensure().ok(); }));
  const SettingsRecord record = scene.backend().stored_settings(scene.cluster, {1}, kLong).value().value();
  EXPECT_EQ(record.live.bus, config::BusTls::kRequired);
  EXPECT_TRUE(record.live.links_tls);
  EXPECT_FALSE(record.live.refuses_plaintext);
  EXPECT_THAT(uri_of(record, kDefaultLogin, "shop", 6380), testing::StartsWith("redis://"));
}

TEST(Access, PodsGetNoKeyOfAnAuthorityAndNoAdminRights) {
  LiveScene scene;
  ASSERT_TRUE(scene.settles_to([&] { return scene.ensure().ok(); }));
  const json secret = scene.get(kube::kSecrets, "shop-live-settings");
  const json volumes = scene.shard()["spec"]["template"]["spec"]["volumes"];
  const auto is_live = [](const json& volume) { return volume.at("name") == "live"; };
  const json& items = std::find_if(volumes.begin(), volumes.end(), is_live)->at("secret").at("items");
  const SettingsRecord record = *scene.backend().stored_settings(scene.cluster, {1}, kLong).value();
  const std::string part_of_key = record.node_authority.key.substr(80, 10);
  EXPECT_THAT(*value_in(secret, "operator.json"), HasSubstr(part_of_key));
  ASSERT_EQ(items.size(), 4U);
  for (const json& item : items) {
    EXPECT_THAT(*value_in(secret, item["key"].get<std::string>().c_str()), testing::Not(HasSubstr(part_of_key)));
  }
  EXPECT_FALSE(is_for_clients(*value_in(scene.get(kube::kSecrets, "shop-admin"), "tls.crt")));

  scene.api.remove(kube::kSecrets, {"web", "shop-live-settings"});
  EXPECT_TRUE(scene.settles_to([&] { return scene.data_of("shop-live-settings") == secret["data"]; }));
}

TEST(Access, AnIssuedCertificateHasEachFormOfTheNames) {
  LiveScene scene;
  scene.cluster.spec.tls.emplace();
  const std::string& certificate = scene.advanced.record.live.clients.certificate;
  ASSERT_TRUE(scene.settles_to([&] { return !certificate.empty(); }));
  std::vector<std::string> names = scene.backend().settings_sources(scene.cluster, kLong).names;
  names.emplace_back("shop");
  for (const std::string host : {"shop", "shop-nodes", "shop-0-1.shop-nodes"}) {
    for (const char* domain : {".web", ".web.svc", ".web.svc.cluster.local"}) names.push_back(host + domain);
  }
  EXPECT_THAT(missing_names(certificate, names), testing::IsEmpty());
}

TEST(Access, ARedisUserReachesNoSecretThatIsNotMeantForIt) {
  LiveScene scene;
  scene.cluster.labels[kPasswordForLabel] = "shop";  // the operator's own Secrets get this label too
  for (const char* name : {"private", "meant", "shop-user-thief"}) scene.put_password(name, "hidden");
  scene.edit(kube::kSecrets, "meant", R"({"metadata": {"labels": {"guccho.io/password-for": "shop"}}})");
  const json foreign = scene.get(kube::kSecrets, "shop-user-thief");
  for (const char* secret : {"private", "absent", "shop-app", "meant"}) {
    scene.put_user(secret, {{"passwordSecret", {{"name", secret}, {"keys", json::array({"password"})}}}});
  }
  scene.put_user("thief", json::object());
  scene.put_user("cart", json::object());
  ASSERT_TRUE(scene.settles_to([&] {
    return scene.exists(kube::kSecrets, "shop-user-cart") && !scene.get(kube::kRedisUsers, "thief")["status"].is_null();
  }));
  for (const char* user : {"private", "absent", "shop-app"}) {
    EXPECT_THAT(scene.problem_of(user), HasSubstr("does not exist, or lacks the label guccho.io/password-for=shop"));
    EXPECT_THAT(scene.advanced.record.live.users.at(user).hashes, testing::IsEmpty());
  }
  EXPECT_EQ(scene.get(kube::kRedisUsers, "thief")["status"]["conditions"][0]["reason"], "NameTaken");
  EXPECT_EQ(scene.get(kube::kSecrets, "shop-user-thief"), foreign);
  EXPECT_THAT(*value_in(scene.get(kube::kSecrets, "shop-user-cart"), "uri"),
              testing::MatchesRegex("redis://cart:\\w{32}@shop:6380"));

  // Its author drops passwordSecret, in the hope of a Secret with the password that it had.
  ASSERT_TRUE(scene.settles_to([&] { return scene.advanced.record.logins.at("meant").published == "hidden"; }));
  scene.put_user("meant", json::object());
  ASSERT_TRUE(scene.settles_to([&] { return scene.exists(kube::kSecrets, "shop-user-meant"); }));
  EXPECT_NE(value_in(scene.get(kube::kSecrets, "shop-user-meant"), "password"), "hidden");
}

TEST(Access, AUsernameStaysWithItsRedisUserAndPassesOnNoPassword) {
  LiveScene scene;
  const auto shown = [&](const char* user, const char* key) {
    return value_in(scene.get(kube::kSecrets, user_secret_name("shop", user)), key).value_or("");
  };
  scene.put_user("second", {{"username", "Cart_1"}});
  ASSERT_TRUE(scene.settles_to([&] { return scene.exists(kube::kSecrets, "shop-user-second"); }));
  EXPECT_EQ(shown("second", "username"), "Cart_1");
  const std::string password = shown("second", "password");
  EXPECT_EQ(shown("second", "uri"), "redis://Cart_1:" + password + "@shop:6380");
  const std::string hash = scene.advanced.record.live.users.at("Cart_1").hashes.at(0);

  scene.start_operator();
  scene.put_user("first", {{"username", "Cart_1"}});
  scene.put_user("admin", {{"username", "default"}});
  ASSERT_TRUE(
      scene.settles_to([&] { return !scene.problem_of("first").empty() && !scene.problem_of("admin").empty(); }));
  EXPECT_EQ(scene.problem_of("first"), "another RedisUser of this cluster is the user Cart_1");
  EXPECT_EQ(scene.problem_of("second"), "");
  for (const char* name : {"shop-user-first", "shop-user-admin"}) EXPECT_FALSE(scene.exists(kube::kSecrets, name));

  scene.api.remove(kube::kRedisUsers, {"web", "second"});
  ASSERT_TRUE(scene.settles_to([&] { return scene.exists(kube::kSecrets, "shop-user-first"); }));
  EXPECT_NE(shown("first", "password"), password);
  EXPECT_THAT(scene.advanced.record.live.users.at("Cart_1").hashes, testing::ElementsAre(testing::Ne(hash)));
}

TEST(Access, NewSecretsHaveTheShortNameAndFurtherKeysHaveTheFullOne) {
  LiveScene scene;
  scene.cluster.spec.tls.emplace();
  scene.cluster.spec.ports.reader = true;
  scene.put_user("cart", json::object());
  ASSERT_TRUE(scene.settles_to([&] {
    return scene.exists(kube::kSecrets, "shop-user-cart") && scene.shown("shop-app", "uri").starts_with("rediss");
  }));
  for (const char* secret : {"shop-app", "shop-user-cart"}) {
    EXPECT_EQ(scene.shown(secret, "host"), "shop");
    EXPECT_EQ(scene.shown(secret, "full-host"), "shop.web.svc");
    EXPECT_EQ(scene.address(secret, "uri"), "shop:6380");
    EXPECT_EQ(scene.address(secret, "full-uri"), "shop.web.svc:6380");
    EXPECT_EQ(scene.address(secret, "full-reader-uri"), "shop-ro.web.svc:6380");
    EXPECT_EQ(
        scene.shown(secret, "reader-uri"),
        fmt::format("rediss://{}:{}@shop-ro:6380", scene.shown(secret, "username"), scene.shown(secret, "password")));
  }
  EXPECT_THAT(missing_names(scene.advanced.record.live.clients.certificate, {"shop", "shop-ro"}), testing::IsEmpty());
  scene.cluster.spec.ports.reader = false;
  EXPECT_TRUE(scene.settles_to(
      [&] { return (scene.shown("shop-app", "reader-uri") + scene.shown("shop-app", "full-reader-uri")).empty(); }));
}

TEST(Access, ASecretWithTheFullNameKeepsThatFormInItsOwnNamespace) {
  for (const std::string origin : {"web", "prod"}) {
    LiveScene scene;
    scene.put_user("cart", json::object());
    ASSERT_TRUE(scene.settles_to([&] { return scene.exists(kube::kSecrets, "shop-user-cart"); }));
    for (const char* secret : {"shop-app", "shop-user-cart"}) {
      const std::string uri = scene.shown(secret, "full-uri");
      const json data = {{"host", to_base64("shop." + origin + ".svc")},
                         {"uri", to_base64(uri.substr(0, uri.find('@')) + "@shop." + origin + ".svc:6380")},
                         {"full-host", nullptr},
                         {"full-uri", nullptr}};
      scene.edit(kube::kSecrets, secret, json{{"data", data}});
      scene.start_operator();
      ASSERT_TRUE(scene.settles_to([&] { return scene.shown(secret, "full-uri") == uri; }));
      EXPECT_EQ(scene.shown(secret, "host"), "shop.web.svc");
      EXPECT_EQ(scene.shown(secret, "uri"), uri);
    }
    const json events = scene.client->list(kube::kEvents, "web", "", kLong).value().items;
    EXPECT_EQ(events.dump().contains("Secret shop-app named the cluster in namespace"), origin == "prod");
    EXPECT_EQ(events.dump().contains("Secret shop-user-cart named the cluster in namespace"), origin == "prod");

    scene.edit(kube::kSecrets, "shop-app", json{{"data", {{"host", to_base64("shop")}}}});
    EXPECT_TRUE(scene.settles_to([&] { return scene.address("shop-app", "uri") == "shop:6380"; }));
  }
}

TEST(Access, TheUsersCertificateDecidesTheNameBeforeApplicationsSeeOne) {
  for (const std::string host : {"shop", "shop.web.svc"}) {
    LiveScene scene;
    scene.cluster.spec.ports.reader = true;
    scene.cluster.spec.tls.emplace().secret_name = "own";
    ASSERT_TRUE(scene.settles_to([&] { return scene.exists(kube::kSecrets, "shop-app"); }));
    EXPECT_FALSE(scene.data_of("shop-app").contains("host") || scene.data_of("shop-app").contains("uri"));
    scene.put_certificate({host});
    ASSERT_TRUE(scene.settles_to([&] { return !scene.shown("shop-app", "host").empty(); }));
    EXPECT_EQ(scene.shown("shop-app", "host"), host);
    EXPECT_EQ(scene.address("shop-app", "reader-uri"), "shop-ro.web.svc:6380");
  }
}

TEST(Access, ACertificateWithoutTheShortNameWaitsUntilApplicationsCanHaveTheFullOne) {
  for (const bool is_issued_first : {false, true}) {
    LiveScene scene;
    is_issued_first ? (void)scene.cluster.spec.tls.emplace() : scene.put_certificate({"shop"});
    ASSERT_TRUE(scene.settles_to([&] { return scene.shown("shop-app", "uri").starts_with("rediss"); }));
    const auto has_short_name = [&] {
      return missing_names(scene.advanced.record.live.clients.certificate, {"shop"}).empty();
    };
    EXPECT_EQ(scene.shown("shop-app", "host"), "shop");
    scene.put_certificate({});
    ASSERT_TRUE(scene.settles_to([&] { return scene.advanced.record.timers.contains("short-name/shown"); }));
    EXPECT_EQ(scene.shown("shop-app", "host"), "shop.web.svc");
    EXPECT_TRUE(scene.has_trouble(is_issued_first ? "NewAuthority" : "ShortNameDropped"));
    EXPECT_TRUE(has_short_name());
    scene.cluster.spec.rotation_grace_seconds = 0;
    EXPECT_TRUE(scene.settles_to([&] { return !has_short_name(); }));
  }
}

TEST(Access, NodesLearnTheOneAddressOfARouterListener) {
  LiveScene scene;
  scene.cluster.spec.listeners = {{.name = "out", .type = "LoadBalancer"}};
  ASSERT_TRUE(scene.settles_to([&] { return scene.exists(kube::kServices, "shop-out"); }));
  scene.edit(kube::kServices, "shop-out", R"({"status": {"loadBalancer": {"ingress": [{"hostname": "lb.example"}]}}})");
  const AddressBook wanted = {{6381, {{config::kAllNodes, {"lb.example", 6380}}}}};
  EXPECT_TRUE(scene.settles_to([&] { return scene.advanced.record.live.addresses == wanted; }));
}

TEST(Access, AListenersServicesFollowTheSpec) {
  LiveScene scene;
  scene.cluster.spec.listeners = {{.name = "out",
                                   .to_nodes = true,
                                   .type = "LoadBalancer",
                                   .annotations = {{"dns/name", "{pod}.example"}},
                                   .allow_from = {"203.0.113.0/24"}}};
  ASSERT_TRUE(scene.settles_to([&] { return scene.exists(kube::kServices, "shop-out-0-1"); }));
  EXPECT_EQ(scene.get(kube::kServices, "shop-out-0-1")["metadata"]["annotations"]["dns/name"], "shop-0-1.example");
  EXPECT_EQ(scene.backend().settings_sources(scene.cluster, kLong).troubles.at(0).type, "ListenerPending");
  scene.edit(kube::kServices, "shop-out-0-1",
             R"({"status": {"loadBalancer": {"ingress": [{"hostname": "lb.example"}]}}})");
  const AddressBook wanted = {{6381, {{"shop-0-1.shop-nodes.web.svc", {"lb.example", 6379}}}}};
  EXPECT_TRUE(scene.settles_to([&] { return scene.advanced.record.live.addresses == wanted; }));
  scene.cluster.spec.listeners[0].allow_from.clear();
  EXPECT_TRUE(scene.settles_to(
      [&] { return !scene.get(kube::kServices, "shop-out-0-1")["spec"].contains("loadBalancerSourceRanges"); }));
  scene.cluster.spec.listeners.clear();
  EXPECT_TRUE(scene.settles_to([&] { return !scene.exists(kube::kServices, "shop-out-0-1"); }));
}

TEST(Access, ThePolicyOpensOnlyTheListenersToEverybody) {
  LiveScene scene;
  scene.options.own_namespace = "guccho-system";
  scene.start_operator();
  scene.cluster.spec.network_policy.emplace();
  scene.cluster.spec.listeners = {{.name = "out", .type = "NodePort"}};
  const auto rules = [&] { return scene.get(kube::kNetworkPolicies, "shop")["spec"]["ingress"]; };
  ASSERT_TRUE(scene.settles_to([&] { return rules().size() == 5; }));
  const json wanted = rules();
  for (const json& rule : wanted) EXPECT_EQ(rule.contains("from"), rule["ports"][0]["port"] != 6381) << rule;
  EXPECT_THAT(wanted.dump(), testing::Not(HasSubstr(std::to_string(kMetricsPort))));
  scene.edit(kube::kNetworkPolicies, "shop", R"({"spec": {"ingress": [{}]}})");
  EXPECT_TRUE(scene.settles_to([&] { return rules() == wanted; }));
  scene.cluster.spec.network_policy.reset();
  EXPECT_TRUE(scene.settles_to([&] { return !scene.exists(kube::kNetworkPolicies, "shop"); }));
}

}  // namespace
}  // namespace guccho::ops::kubernetes
