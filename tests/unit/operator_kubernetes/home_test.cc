// A record that was restored from elsewhere gets a new identity before any pod is made.
#include "operator/backend/kubernetes/upkeep/home.h"

#include "operator/settings/advance.h"
#include "tests/unit/operator_kubernetes/scene.h"

namespace guccho::ops::kubernetes {
namespace {

constexpr const char* kRecordSecret = "shop-live-settings";

SettingsRecord read_by_next_operator(Scene& scene) {
  scene.start_operator();
  const auto record = scene.backend().stored_settings(scene.cluster, {1}, kLong);
  EXPECT_TRUE(record && *record);
  return record.value_or(std::nullopt).value_or(SettingsRecord());
}

SettingsRecord store_first_record(Scene& scene) {
  scene.api.put(kube::kNamespaces, {{"metadata", {{"name", "web"}}}});
  EXPECT_TRUE(scene.backend().stored_settings(scene.cluster, {1}, kLong));
  const SettingsSources sources{.password = {.kind = PasswordSource::Kind::kGenerated}, .first_password = "secret"};
  const auto takes_all = [](const config::LiveSettings&) { return Judgement{Judgement::Kind::kTaken}; };
  const auto first =
      first_record({.cluster = scene.cluster, .sources = sources, .now = wall_clock(), .judge = takes_all}, true);
  SettingsRecord record = first.value().record.value_or(SettingsRecord());
  record.live.addresses[6381]["*"] = {"203.0.113.7", 6380};
  EXPECT_TRUE(scene.backend().store_settings(scene.cluster, record, kLong).ok());
  return read_by_next_operator(scene);
}

TEST(Home, AnotherNamespaceOrAnotherUidBringsANewIdentityOnce) {
  for (const char* home : {"prod/shop ", "web/shop uid-in-another-kubernetes"}) {
    Scene scene;
    const SettingsRecord original = store_first_record(scene);
    scene.edit(kube::kSecrets, kRecordSecret, json{{"data", {{kHomeKey, to_base64(home)}}}});
    const SettingsRecord copy = read_by_next_operator(scene);
    ASSERT_EQ(copy.live.nodes.authorities.size(), 1U);
    EXPECT_NE(copy.live.nodes.authorities, original.live.nodes.authorities);
    EXPECT_THAT(copy.live.node_passwords, testing::Not(testing::Contains(original.node_password)));
    EXPECT_TRUE(copy.live.addresses.empty());
    EXPECT_EQ(copy.logins, original.logins);
    EXPECT_EQ(read_by_next_operator(scene), copy);
  }
}

TEST(Home, ARecordOfAnOlderOperatorKeepsItsIdentityUnlessItWasRestored) {
  Scene scene;
  const SettingsRecord original = store_first_record(scene);
  scene.edit(kube::kSecrets, kRecordSecret, R"({"data": {"home": null}})");
  EXPECT_EQ(read_by_next_operator(scene), original);
  ASSERT_TRUE(scene.comes_to([&] { return scene.data_of(kRecordSecret).contains(kHomeKey); }));
  scene.edit(kube::kSecrets, kRecordSecret, R"({"data": {"home": null}, "metadata": {"ownerReferences": null}})");
  EXPECT_NE(read_by_next_operator(scene).node_password, original.node_password);
}

}  // namespace
}  // namespace guccho::ops::kubernetes
