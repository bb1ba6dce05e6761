// RedisCluster resources of an API server.
#include "operator/backend/kubernetes/api/store.h"

#include <atomic>

#include "tests/unit/operator_kubernetes_api/stub_api.h"

namespace guccho::ops::kube::store_test {
namespace {

using nlohmann::json;

const ObjectKey kShop{"shop", "web"};
const CallContext kLong{Millis(20'000), {}};

json cluster(const std::string& name, const json& primaries = 3) {
  return {{"apiVersion", "guccho.io/v1"},
          {"kind", "RedisCluster"},
          {"metadata", {{"namespace", "shop"}, {"name", name}, {"uid", "u-" + name}, {"generation", 4}}},
          {"spec", {{"primaries", primaries}}}};
}

struct Shop {
  StubApi api;
  std::unique_ptr<Client> client = api.server().client();
  std::optional<KubernetesStore> store;

  explicit Shop(StubApi::Intercept intercept = {}) : api(std::move(intercept)) {
    api.put(kRedisClusters, cluster("web"));
  }
  KubernetesStore& open() {
    store.emplace(*client);
    EXPECT_TRUE(becomes_true([&] { return store->list(kLong).has_value(); }));
    return *store;
  }
  RedisCluster read() {
    auto found = store->get(kShop, kLong);
    EXPECT_TRUE(found && *found);
    return **found;
  }
};

TEST(KubernetesStore, ReadsResources) {
  Shop shop;
  KubernetesStore& store = shop.open();
  EXPECT_EQ(*store.list(kLong), std::vector{kShop});
  const RedisCluster found = shop.read();
  EXPECT_EQ(found.spec.primaries, 3);
  EXPECT_EQ(found.uid, "u-web");
  EXPECT_EQ(found.generation, 4);
  EXPECT_EQ(found.version, version_of(shop.api.get(kRedisClusters, kShop)));
  const auto none = store.get({"shop", "none"}, kLong);
  ASSERT_TRUE(none);
  EXPECT_FALSE(*none);
}

TEST(KubernetesStore, NamesTheFieldThatIsWrong) {
  Shop shop;
  shop.api.put(kRedisClusters, cluster("web", "many"));
  const auto found = shop.open().get(kShop, kLong);
  ASSERT_FALSE(found);
  EXPECT_TRUE(found.error().text.starts_with("shop/web: spec.primaries: ")) << found.error().text;
}

// "There is none" would end the care for a cluster that runs.
TEST(KubernetesStore, DoesNotSayNoneBeforeItKnows) {
  StubApi api([](const Received&, Wire& wire) { return wire.refuse(500, "InternalError", "etcd is away"); });
  const auto client = api.server().client();
  KubernetesStore store(*client);
  EXPECT_FALSE(store.get(kShop, kLong));
  EXPECT_FALSE(store.list(kLong));
}

TEST(KubernetesStore, WritesTheStatusAlone) {
  Shop shop;
  KubernetesStore& store = shop.open();
  RedisCluster resource = shop.read();
  resource.spec.primaries = 99;
  resource.status.phase = Phase::kReady;
  resource.status.shards = 3;
  const Answer written = store.write_status(resource, kLong);
  ASSERT_TRUE(written.ok()) << written.reason;
  const json stored = shop.api.get(kRedisClusters, kShop);
  EXPECT_EQ(stored["status"]["shards"], 3);
  EXPECT_EQ(stored["spec"]["primaries"], 3);
  EXPECT_EQ(resource.version, version_of(stored));
  EXPECT_EQ(shop.api.server().received().back().target, "/apis/guccho.io/v1/namespaces/shop/redisclusters/web/status");
}

TEST(KubernetesStore, NeverPutsAnOldStatusBack) {
  Shop shop;
  KubernetesStore& store = shop.open();
  RedisCluster old = shop.read();
  json changed = cluster("web", 5);
  changed["status"]["shards"] = 5;
  shop.api.put(kRedisClusters, changed);
  old.status.shards = 3;
  EXPECT_EQ(store.write_status(old, kLong).kind, Answer::Kind::kConflict);
  EXPECT_EQ(shop.api.get(kRedisClusters, kShop)["status"]["shards"], 5);

  shop.api.remove(kRedisClusters, kShop);
  EXPECT_EQ(store.write_status(old, kLong).kind, Answer::Kind::kConflict);
  old.version.clear();
  EXPECT_EQ(store.write_status(old, kLong).kind, Answer::Kind::kRefused) << "without a version it would win always";
}

// The watch may be behind our own writes. Reading the older one again would make the next write a Conflict.
TEST(KubernetesStore, ReadsWhatItWroteBeforeTheWatchTellsIt) {
  std::atomic<bool> watches_work = false;
  std::atomic<int> watches = 0;
  Shop shop([&](const Received& request, Wire& wire) {
    if (request.query("watch").empty()) return false;
    ++watches;
    if (watches_work) return false;
    wire.begin_stream();
    while (!watches_work && !wire.silent_for(Millis(20))) {
    }
    wire.end_stream();
    return true;
  });
  KubernetesStore& store = shop.open();
  ASSERT_TRUE(becomes_true([&] { return watches == 1; }));
  for (int shards = 1; shards <= 3; ++shards) {
    RedisCluster resource = shop.read();
    EXPECT_EQ(resource.status.shards, shards - 1);
    resource.status.shards = shards;
    ASSERT_TRUE(store.write_status(resource, kLong).ok());
  }
  EXPECT_EQ((*store.object(kShop))["status"]["shards"], 3);
  // What others write later is newer than ours.
  json changed = shop.api.get(kRedisClusters, kShop);
  changed["spec"]["primaries"] = 7;
  shop.api.put(kRedisClusters, changed);
  watches_work = true;
  EXPECT_TRUE(becomes_true([&] { return shop.read().spec.primaries == 7; }));
}

TEST(KubernetesStore, TellsOfEachResourceAtOnceAndOfChanges) {
  Shop shop;
  KubernetesStore& store = shop.open();
  std::mutex mutex;
  std::map<ObjectKey, int> told;
  const auto times = [&](const std::string& name) {
    const std::lock_guard lock(mutex);
    return told[{"shop", name}];
  };
  auto subscription = store.watch([&](const ObjectKey& key) {
    const std::lock_guard lock(mutex);
    ++told[key];
  });
  EXPECT_TRUE(becomes_true([&] { return times("web") == 1; }));
  shop.api.put(kRedisClusters, cluster("new"));
  EXPECT_TRUE(becomes_true([&] { return times("new") == 1; }));
  store.touch({"shop", "web"});
  EXPECT_TRUE(becomes_true([&] { return times("web") == 2; }));
  subscription.reset();
  store.touch({"shop", "web"});
  EXPECT_EQ(times("web"), 2);
}

}  // namespace
}  // namespace guccho::ops::kube::store_test
