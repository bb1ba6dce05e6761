// Each of a cluster's Secrets is deleted, edited, or has its name taken.
#include "node/base/clock.h"
#include "operator/settings/certificates.h"
#include "tests/unit/operator_kubernetes/scene.h"

namespace guccho::ops::kubernetes {
namespace {

using testing::HasSubstr;

TEST(Secrets, ComeBackAsTheyWere) {
  Scene scene;
  scene.form();
  ASSERT_TRUE(scene.becomes_idle());
  std::map<std::string, json> before;
  for (const std::string& name : {std::string("shop-app"), std::string("shop-auth"), scene.configuration()}) {
    before[name] = scene.data_of(name);
  }
  const json authority = scene.data_of("shop-admin")["ca.crt"];
  const auto are_back = [&] {
    const auto is_back = [&](const auto& secret) { return scene.data_of(secret.first) == secret.second; };
    return std::ranges::all_of(before, is_back) && scene.data_of("shop-admin")["ca.crt"] == authority &&
           scene.data_of("shop-admin-ca")["ca.crt"] == authority &&
           scene.data_of("shop-admin")["tls.key"].dump().size() > 100;
  };
  // The pods' revision is not the spec's any more.
  scene.cluster.spec.config["maxmemory-polcy"] = "allkeys-lru";
  for (const auto& [name, data] : before) scene.api.remove(kube::kSecrets, {"web", name});
  for (const char* name : {"shop-admin", "shop-admin-ca"}) scene.api.remove(kube::kSecrets, {"web", name});
  ASSERT_TRUE(scene.comes_to(are_back));

  const std::string other = to_base64("other");
  for (const auto& [name, data] : before) {
    for (const auto& [key, value] : data.items()) {
      if (scene.exists(kube::kSecrets, name)) scene.edit(kube::kSecrets, name, json{{"data", {{key, other}}}});
    }
  }
  scene.edit(kube::kSecrets, "shop-admin", json{{"data", {{"tls.key", other}}}, {"immutable", true}});
  scene.edit(kube::kSecrets, "shop-admin-ca", json{{"data", {{"ca.crt", other}}}});
  EXPECT_TRUE(scene.comes_to(are_back));
}

TEST(Secrets, ANewOperatorMakesOnePasswordSecretFromTheOther) {
  Scene scene;
  scene.form();
  for (const char* name : {"shop-app", "shop-auth"}) {
    const json before = scene.data_of(name);
    scene.api.remove(kube::kSecrets, {"web", name});
    scene.start_operator();
    EXPECT_TRUE(scene.comes_to([&] { return scene.data_of(name) == before; })) << name;
  }
}

TEST(Secrets, APasswordThatOnlyNodesKnowIsNotReplaced) {
  Scene scene;
  scene.form();
  for (const char* name : {"shop-app", "shop-auth"}) scene.api.remove(kube::kSecrets, {"web", name});
  scene.start_operator();
  ASSERT_TRUE(scene.comes_to_trouble("PasswordLost"));
  EXPECT_THAT(scene.message_of("PasswordLost"), HasSubstr("kubectl -n web delete pods -l guccho.io/cluster=shop"));
  EXPECT_FALSE(scene.exists(kube::kSecrets, "shop-app") || scene.exists(kube::kSecrets, "shop-auth"));
  for (const char* name : {"shop-0-0", "shop-0-1"}) scene.api.remove(kube::kPods, {"web", name});
  EXPECT_TRUE(scene.comes_to([&] { return scene.exists(kube::kSecrets, "shop-auth"); }));
}

TEST(Secrets, TheUsersMayHaveTheNameOfOurs) {
  for (const std::string name : {"shop-auth", "shop-admin", "shop-admin-ca"}) {
    Scene scene;
    scene.put_password(name, "correct horse");
    const json users = scene.get(kube::kSecrets, name);
    scene.cluster.spec.auth.secret_name = name;
    scene.form();
    const json volumes = scene.shard()["spec"]["template"]["spec"]["volumes"];
    for (const json& volume : volumes) {
      if (!volume.contains("secret")) continue;
      EXPECT_NE(volume["secret"]["secretName"], name);
      // The engine stores the live settings, and this scene has no engine.
      EXPECT_NE(scene.exists(kube::kSecrets, volume["secret"]["secretName"]), volume["name"] == "live");
    }
    EXPECT_EQ(scene.get(kube::kSecrets, name), users);
  }
}

TEST(Secrets, TheNodesPasswordStaysWhenTheResourceStopsNamingIt) {
  Scene scene;
  scene.put_password("mine", "a@b");
  scene.cluster.spec.auth.secret_name = "mine";
  scene.form();
  scene.cluster.spec.auth.secret_name.clear();
  ASSERT_TRUE(scene.comes_to([&] { return scene.exists(kube::kSecrets, "shop-app"); }));
  EXPECT_EQ(value_in(scene.get(kube::kSecrets, "shop-app"), "uri"), "redis://default:a%40b@shop:6380");
}

TEST(Secrets, APausedClusterGetsNewCertificatesAndNothingElse) {
  Scene scene;
  scene.form();
  const UnixMillis now = wall_now();
  const auto authority = make_authority("shop", now - std::chrono::days(kAuthorityDays - 100));
  const auto old =
      make_certificate(*authority, {.names = {kAdminServerName}}, now - std::chrono::days(kCertificateDays - 1));
  scene.edit(kube::kSecrets, "shop-admin-ca",
             as_stored({{"stringData", {{"ca.crt", authority->certificate}, {"ca.key", authority->key}}}}));
  scene.edit(kube::kSecrets, "shop-admin",
             as_stored({{"stringData", {{"tls.crt", old->certificate}, {"tls.key", old->key}}}}));
  scene.api.remove(kube::kServices, {"web", "shop"});
  scene.cluster.spec.paused = true;
  scene.start_operator();
  const auto of_nodes = [&](const char* key) { return *value_in(scene.get(kube::kSecrets, "shop-admin"), key); };
  ASSERT_TRUE(scene.comes_to([&] { return of_nodes("tls.crt") != old->certificate; }));
  EXPECT_GT(*end_of_certificate(of_nodes("ca.crt")) - now, std::chrono::days(kAuthorityDays - 1));
  EXPECT_TRUE(is_certified({of_nodes("tls.crt"), of_nodes("tls.key")}, *authority, kAdminServerName));
  EXPECT_FALSE(scene.exists(kube::kServices, "shop"));
}

}  // namespace
}  // namespace guccho::ops::kubernetes
