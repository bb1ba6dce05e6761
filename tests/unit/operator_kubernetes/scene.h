// A backend with one cluster on the stub API server. A test plays the engine, Kubernetes' controllers and the user.
#pragma once

#include <gmock/gmock.h>

#include <atomic>

#include "operator/backend/kubernetes/encoding.h"
#include "operator/backend/kubernetes/kubernetes_backend.h"
#include "operator/backend/kubernetes/naming.h"
#include "operator/backend/kubernetes/rendering.h"
#include "operator/model/parse.h"
#include "tests/unit/operator_kubernetes_api/stub_api.h"

namespace guccho::ops::kubernetes {

inline const CallContext kLong{Millis(20'000), {}};

class Scene {
  std::mutex mutex_;  // guards the next two, and makes each change of an object one step
  std::string forbidden_;
  std::string forbidden_plural_;

 public:
  std::atomic<bool> open_shift = false;
  std::atomic<int> calls = 0;  // but for watches
  kube::StubApi api{[this](const kube::Received& request, kube::Wire& wire) { return serve(request, wire); }};
  std::unique_ptr<kube::Client> client = api.server().client();
  kube::KubernetesStore store{*client, {}};
  KubernetesOptions options{.recheck = Millis(0), .pod_patience = Millis(0)};
  std::optional<KubernetesBackend> running;
  RedisCluster cluster = *parse_resource(
      R"({"apiVersion": "guccho.io/v1", "kind": "RedisCluster", "spec": {"primaries": 1},
          "metadata": {"name": "shop", "namespace": "web", "uid": "uid-of-shop"},
          "status": {"version": "0.5.0", "image": "guccho:1"}})");

  Scene() {
    store_resource();
    start_operator();
  }

  KubernetesBackend& backend() { return *running; }
  // It remembers nothing of an earlier one.
  void start_operator() {
    running.emplace(*client, store, std::vector<std::string>(), options);
    EXPECT_TRUE(kube::becomes_true([&] { return backend().observe(cluster, kLong).has_value(); }));
  }
  void store_resource() {
    cluster.version = kube::version_of(api.put(kube::kRedisClusters, json::parse(to_json(cluster))));
  }

  World look() { return backend().observe(cluster, kLong).value_or(World()); }
  Answer ensure(int size = 2) { return backend().ensure_shard(cluster, 0, size, revision_of(cluster), kLong); }
  // Rounds of the engine, until the condition holds.
  [[nodiscard]] bool comes_to(const std::function<bool()>& condition) {
    return kube::becomes_true([&] {
      (void)look();
      (void)backend().maintain(cluster, kLong);
      return condition();
    });
  }
  [[nodiscard]] bool comes_to_trouble(const std::string& type) {
    return comes_to([&] { return !message_of(type).empty(); });
  }
  [[nodiscard]] bool becomes_idle() {
    int quiet_rounds = 0;
    int seen = -1;
    return comes_to([&] {
      const int now = calls;
      quiet_rounds = std::exchange(seen, now) == now ? quiet_rounds + 1 : 0;
      return quiet_rounds == 10;
    });
  }
  // "Reason: message"; empty: there is no such trouble.
  std::string message_of(const std::string& type) {
    for (const Trouble& trouble : look().troubles) {
      if (trouble.type == type) return trouble.reason + ": " + trouble.message;
    }
    return {};
  }

  // Shard 0 with two pods, which the backend has seen.
  void form(bool runs = true) {
    ASSERT_TRUE(comes_to([&] { return ensure().ok(); }));
    for (const int ordinal : {0, 1}) make_pod(ordinal, runs);
    const auto has_pod = [](const Instance& instance) { return !instance.incarnation.value.empty(); };
    ASSERT_TRUE(comes_to([&] {
      const World world = look();
      return std::ranges::count_if(world.instances, has_pod) == 2 && exists(kube::kDisruptionBudgets, "shop-0");
    }));
  }
  // As the StatefulSet's controller does. A pod that runs has a machine and a bound claim.
  void make_pod(int ordinal, bool runs = true) {
    const json set = shard();
    json pod = set["spec"]["template"];
    const std::string name = pod_name("shop", {0, ordinal});
    pod["metadata"].update({{"name", name}, {"namespace", "web"}});
    pod["metadata"]["ownerReferences"] = {{{"kind", "StatefulSet"}, {"uid", set["metadata"]["uid"]}}};
    for (json claim : set["spec"].value("volumeClaimTemplates", json::array())) {
      claim["metadata"].update({{"name", "data-" + name}, {"namespace", "web"}});
      claim["status"]["phase"] = runs ? "Bound" : "Pending";
      if (!exists(kube::kClaims, "data-" + name)) api.put(kube::kClaims, claim);
      pod["spec"]["volumes"].push_back({{"name", "data"}, {"persistentVolumeClaim", {{"claimName", "data-" + name}}}});
    }
    if (runs) {
      pod["spec"]["nodeName"] = "machine";
      pod["status"] = json::parse(R"({"conditions": [{"type": "Ready", "status": "True"}],
                                      "containerStatuses": [{"name": "node", "state": {"running": {}}}]})");
    }
    api.put(kube::kPods, pod);
  }

  json get(const kube::ResourceKind& kind, const std::string& name) const { return api.get(kind, {"web", name}); }
  bool exists(const kube::ResourceKind& kind, const std::string& name) const { return !get(kind, name).is_null(); }
  json shard() const { return get(kube::kStatefulSets, "shop-0"); }
  json data_of(const std::string& secret) const { return get(kube::kSecrets, secret)["data"]; }
  std::string configuration() const { return config_secret_name("shop", revision_of(cluster)); }
  void edit(const kube::ResourceKind& kind, const std::string& name, const char* merge_patch) {
    edit(kind, name, json::parse(merge_patch));
  }
  void edit(const kube::ResourceKind& kind, const std::string& name, const json& merge_patch) {
    const std::lock_guard lock(mutex_);
    json object = get(kind, name);
    ASSERT_FALSE(object.is_null()) << name;
    object.merge_patch(merge_patch);
    api.put(kind, object);
  }
  void put_password(const std::string& secret, const std::string& password) {
    api.put(kube::kSecrets,
            {{"metadata", {{"name", secret}, {"namespace", "web"}}}, {"data", {{"password", to_base64(password)}}}});
  }
  // Dry runs of this kind are refused with these words; empty: none are.
  void forbid(std::string why, const kube::ResourceKind& kind = kube::kPods) {
    const std::lock_guard lock(mutex_);
    forbidden_ = std::move(why);
    forbidden_plural_ = kind.plural;
  }

 private:
  // The stub knows no discovery, resizes, dry runs, merge patches or preconditions of a deletion.
  bool serve(const kube::Received& request, kube::Wire& wire) {
    if (request.query("watch") == "true") return false;
    ++calls;
    const std::string path = request.path();
    if (path == "/apis/security.openshift.io") {
      open_shift ? wire.reply(200, {{"kind", "APIGroup"}}) : wire.refuse(404, "NotFound", "no such group");
      return true;
    }
    if (path.ends_with("/resize")) {
      wire.refuse(404, "NotFound", "the server could not find the requested resource");
      return true;
    }
    const std::lock_guard lock(mutex_);
    if (request.query("dryRun") == "All") {
      const bool refused = !forbidden_.empty() && path.ends_with(forbidden_plural_);
      refused ? wire.refuse(403, "Forbidden", forbidden_) : wire.reply(201, request.body);
      return true;
    }
    if (request.method != "PATCH" && request.method != "DELETE") return false;
    for (const kube::ResourceKind& kind : {kube::kStatefulSets, kube::kPods, kube::kClaims, kube::kSecrets,
                                           kube::kServices, kube::kDisruptionBudgets, kube::kNetworkPolicies}) {
      const std::string folder = kind.path("web") + "/";
      if (path.starts_with(folder)) change(kind, path.substr(folder.size()), request, wire);
    }
    return true;
  }

  void change(const kube::ResourceKind& kind, const std::string& name, const kube::Received& request,
              kube::Wire& wire) {
    json object = get(kind, name);
    if (object.is_null()) return (void)wire.refuse(404, "NotFound", name + " not found");
    const bool deletes = request.method == "DELETE";
    const json conditions = request.body.value(deletes ? "preconditions" : "metadata", json::object());
    for (const char* field : {"uid", "resourceVersion"}) {
      if (!conditions.contains(field) || conditions[field] == object["metadata"][field]) continue;
      return (void)wire.refuse(409, "Conflict", "the object has been modified");
    }
    if (deletes) {
      api.remove(kind, {"web", name});
    } else {
      object.merge_patch(request.body);
      object = api.put(kind, object);
    }
    wire.reply(200, object);
  }
};

}  // namespace guccho::ops::kubernetes
