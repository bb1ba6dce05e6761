// Resources, their status, and who wants to know of changes.
#include "operator/backend/kubernetes/api/store.h"

#include <fmt/format.h>

#include <algorithm>
#include <condition_variable>
#include <thread>

#include "operator/model/parse.h"

namespace guccho::ops::kube {
namespace {

using nlohmann::json;

// Versions that our newest write may stand for. With more, the copy is far behind, and a Conflict will tell.
constexpr size_t kMostReplaced = 128;
constexpr std::chrono::seconds kRenewal{60};

Result<RedisCluster> parse(const ObjectKey& key, const json& object) {
  // Also called outside of a round, where nothing else would stop an exception of the JSON library.
  try {
    auto cluster = parse_resource(object.dump(-1, ' ', false, json::error_handler_t::replace));
    if (!cluster) return fail(fmt::format("{}: {}", key.str(), cluster.error().text));
    cluster->version = version_of(object);
    return cluster;
  } catch (const json::exception& thrown) {
    return fail(fmt::format("{}: {}", key.str(), thrown.what()));
  }
}

}  // namespace

struct KubernetesStore::Watches {
  std::mutex mutex;
  std::set<Watch*> all;
};

// Calls back from a thread of its own; each resource waits at most once.
class KubernetesStore::Watch final : public Subscription {
 public:
  Watch(std::shared_ptr<Watches> watches, std::function<void(const ObjectKey&)> changed)
      : watches_(std::move(watches)), changed_(std::move(changed)) {
    const std::lock_guard lock(watches_->mutex);
    watches_->all.insert(this);
  }
  ~Watch() override {
    const std::lock_guard lock(watches_->mutex);
    watches_->all.erase(this);
  }

  void add(const ObjectKey& key) {
    {
      const std::lock_guard lock(mutex_);
      waiting_.insert(key);
    }
    wake_.notify_one();
  }

 private:
  void run(const std::stop_token& stop) {
    std::unique_lock lock(mutex_);
    while (wake_.wait(lock, stop, [&] { return !waiting_.empty(); }) && !stop.stop_requested()) {
      const ObjectKey key = waiting_.extract(waiting_.begin()).value();
      lock.unlock();
      changed_(key);
      lock.lock();
    }
  }

  const std::shared_ptr<Watches> watches_;
  const std::function<void(const ObjectKey&)> changed_;
  std::mutex mutex_;  // guards waiting_
  std::condition_variable_any wake_;
  std::set<ObjectKey> waiting_;
  std::jthread thread_{[this](const std::stop_token& stop) { run(stop); }};
};

KubernetesStore::KubernetesStore(Client& client, std::vector<std::string> namespaces)
    : client_(client),
      namespaces_(namespaces),
      watches_(std::make_shared<Watches>()),
      reflector_(client, {.kind = kRedisClusters,
                          .namespaces = std::move(namespaces),
                          .changed = [this](const Change& change) { touch(change.key); },
                          .renewal = kRenewal}) {}

KubernetesStore::~KubernetesStore() = default;

Result<std::vector<ObjectKey>> KubernetesStore::list(const CallContext&) {
  const auto is_fresh = [this](const std::string& name) { return reflector_.fresh(name).has_value(); };
  if (auto fresh = reflector_.fresh(); !fresh && std::ranges::none_of(namespaces_, is_fresh)) {
    return std::unexpected(std::move(fresh.error()));
  }
  std::vector<ObjectKey> out;
  for (const Object& object : reflector_.list()) out.push_back(key_of(*object));
  return out;
}

Result<std::optional<RedisCluster>> KubernetesStore::get(const ObjectKey& key, const CallContext&) {
  if (auto fresh = reflector_.fresh(key.namespace_name); !fresh) return std::unexpected(std::move(fresh.error()));
  const Object object = newest(key);
  if (!object) {
    const std::lock_guard lock(mutex_);
    parsed_.erase(key);
    return std::nullopt;
  }
  if (const auto known = parsed(key, object)) return *known;
  auto cluster = parse(key, *object);
  if (!cluster) return std::unexpected(std::move(cluster.error()));
  const std::lock_guard lock(mutex_);
  parsed_[key] = {.object = object, .cluster = std::make_shared<const RedisCluster>(*cluster)};
  return std::move(*cluster);
}

std::shared_ptr<const RedisCluster> KubernetesStore::parsed(const ObjectKey& key, const Object& object) {
  const std::lock_guard lock(mutex_);
  const auto found = parsed_.find(key);
  return found != parsed_.end() && found->second.object == object ? found->second.cluster : nullptr;
}

Object KubernetesStore::newest(const ObjectKey& key) const {
  const std::lock_guard lock(mutex_);
  Object object = reflector_.get(key);
  const auto written = written_.find(key);
  if (written == written_.end()) return object;
  if (object && written->second.replaced.contains(version_of(*object))) return written->second.object;
  written_.erase(written);
  return object;
}

Object KubernetesStore::object(const ObjectKey& key) const {
  return newest(key);
}

Answer KubernetesStore::write_status(RedisCluster& cluster, const CallContext& call) {
  if (cluster.version.empty() || cluster.uid.empty()) {
    return Answer::refused(cluster.key.str() + ": a status can only be written to a resource that was read before");
  }
  json object = json::parse(to_json(cluster));
  // The API server compares both, and takes nothing but the status from the rest.
  object["metadata"] = {{"namespace", cluster.key.namespace_name},
                        {"name", cluster.key.name},
                        {"uid", cluster.uid},
                        {"resourceVersion", cluster.version}};
  auto stored = client_.replace(kRedisClusters, std::move(object), call, "status");
  if (!stored) return answer_of(stored.error());

  const std::string replaced = std::exchange(cluster.version, version_of(*stored));
  const std::lock_guard lock(mutex_);
  Written& written = written_[cluster.key];
  if (!written.object || version_of(*written.object) != replaced || written.replaced.size() == kMostReplaced) {
    written.replaced.clear();
  }
  written.replaced.insert(replaced);
  written.object = object_of(std::move(*stored));
  return Answer::accepted();
}

std::unique_ptr<Subscription> KubernetesStore::watch(std::function<void(const ObjectKey&)> changed) {
  auto watch = std::make_unique<Watch>(watches_, std::move(changed));
  // What comes later, the reflector tells.
  for (const Object& object : reflector_.list()) watch->add(key_of(*object));
  return watch;
}

void KubernetesStore::touch(const ObjectKey& key) {
  const std::lock_guard lock(watches_->mutex);
  for (Watch* watch : watches_->all) watch->add(key);
}

}  // namespace guccho::ops::kube
