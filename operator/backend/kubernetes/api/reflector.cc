// Lists once, then watches, and lists again when the API server no longer knows where we were.
#include "operator/backend/kubernetes/api/reflector.h"

#include <fmt/format.h>

#include <atomic>
#include <condition_variable>
#include <optional>

#include "node/base/log.h"
#include "node/base/random.h"
#include "operator/backend/kubernetes/api/exchange.h"
#include "operator/backend/kubernetes/api/watch_stream.h"

namespace guccho::ops::kube {
namespace {

using nlohmann::json;

// We end a watch that the server has not ended so long after its time.
constexpr Millis kAfterWatch{10'000};
constexpr Millis kListTimeout{60'000};
// A watch that ends sooner without an event counts as failed, so that it does not begin again at once for ever.
constexpr Millis kShortWatch{1'000};
// After so many failures in a row we list again: a server that was restored from a backup does not know our version.
constexpr int kMostFailures = 5;
// A parsed Node takes about 100 kB, and the lists of all kinds run at the same time.
constexpr int kPage = 50;
// Some rights are optional. After so many refusals in a row, we ask only once a minute.
constexpr int kMostRefusals = 10;
constexpr Millis kAfterRefusals{60'000};

void drop_managed_fields(json& object) {
  if (const auto metadata = object.find("metadata"); metadata != object.end() && metadata->is_object()) {
    metadata->erase("managedFields");
  }
}

bool is_unchanged(const json& before, const json& after) {
  const std::string version = version_of(after);
  return version.empty() ? before == after : version == version_of(before);
}

}  // namespace

Object object_of(json value) {
  drop_managed_fields(value);
  return std::make_shared<const json>(std::move(value));
}

std::string label_of(const json& object, const std::string& name) {
  const json* at = &object;
  for (const char* key : {"metadata", "labels", name.c_str()}) {
    const auto found = at->find(key);
    if (found == at->end()) return {};
    at = &*found;
  }
  return at->is_string() ? at->get<std::string>() : std::string();
}

// The list and the watch of one namespace, or of all.
class Reflector::Watcher {
 public:
  Watcher(Reflector& owner, std::string namespace_name) : owner_(owner), namespace_(std::move(namespace_name)) {}

  void start() {
    thread_ = std::jthread([this](const std::stop_token& stop) { run(stop); });
  }
  void request_stop() { thread_.request_stop(); }
  bool synced() const { return synced_; }
  bool covers(const std::string& name) const { return name.empty() || namespace_.empty() || name == namespace_; }

  Status fresh(Instant now) const {
    const std::lock_guard lock(mutex_);
    if (synced_ && now - heard_ < owner_.options_.renewal + kStale) return {};
    const std::string_view what = synced_ ? "have not been heard of for long" : "have not been listed yet";
    const std::string where = namespace_.empty() ? std::string() : fmt::format(" of {}", namespace_);
    return fail(
        fmt::format("{}{} {}{}{}", owner_.options_.kind.plural, where, what, trouble_.empty() ? "" : ": ", trouble_));
  }

 private:
  void run(const std::stop_token& stop) {
    Backoff backoff;
    int failures = 0;
    int refusals = 0;
    while (!stop.stop_requested()) {
      const auto done = version_.empty() ? list(stop) : watch(stop);
      if (stop.stop_requested()) return;
      if (done) {
        backoff.reset();
        failures = refusals = 0;
        heard();
        continue;
      }
      failed(done.error());
      // A quiet watch shows only at its end that the server is back. A list shows it before the copy counts as stale.
      const bool would_go_stale = !fresh(now() + owner_.options_.renewal + kAfterWatch);
      if (done.error().kind == Failure::kGone || would_go_stale || ++failures >= kMostFailures) {
        version_.clear();
        failures = 0;
      }
      refusals = done.error().kind == Failure::kForbidden ? refusals + 1 : 0;
      const Millis wait = refusals >= kMostRefusals ? kAfterRefusals : backoff.next(random_seed());
      std::unique_lock lock(mutex_);
      wake_.wait_for(lock, stop, wait, [] { return false; });
    }
  }

  ApiResult<void> list(const std::stop_token& stop) {
    const ReflectorOptions& options = owner_.options_;
    const Paging paging{.size = kPage, .trim = [this](json object) { return owner_.trimmed(std::move(object)); }};
    auto all = owner_.client_.list(options.kind, namespace_, options.labels, {kListTimeout, stop}, paging);
    if (!all) return std::unexpected(std::move(all.error()));
    version_ = std::move(all->version);
    owner_.replace(namespace_, std::move(all->items));
    heard();
    synced_ = true;
    return {};
  }

  ApiResult<void> watch(const std::stop_token& stop) {
    Request request{.path = owner_.options_.kind.path(namespace_),
                    .query = {{"watch", "true"},
                              {"allowWatchBookmarks", "true"},
                              {"resourceVersion", version_},
                              {"timeoutSeconds", std::to_string(owner_.options_.renewal.count())}}};
    if (!owner_.options_.labels.empty()) request.query.emplace_back("labelSelector", owner_.options_.labels);
    const Instant begun = now();
    std::optional<ApiError> error;
    bool any = false;
    const auto line = [&](std::string_view text) {
      auto event = parse_watch_event(owner_.options_.kind, text);
      if (!event) {
        error = std::move(event.error());
        return false;
      }
      take(std::move(*event));
      any = true;
      return !stop.stop_requested();
    };
    auto ended = owner_.client_.stream(request, line, {owner_.options_.renewal + kAfterWatch, stop});
    if (error) return std::unexpected(std::move(*error));
    if (!ended) return ended;
    if (!any && now() - begun < kShortWatch) return fail(Failure::kUnavailable, "the API server ended a watch at once");
    return {};
  }

  void take(WatchEvent event) {
    heard();
    if (event.kind != WatchEvent::Kind::kBookmark) {
      const ObjectKey key = key_of(event.object);
      const bool removed = event.kind == WatchEvent::Kind::kRemoved;
      owner_.change(key, removed ? nullptr : object_of(owner_.trimmed(std::move(event.object))));
    }
    version_ = std::move(event.version);
  }

  void heard() {
    const std::lock_guard lock(mutex_);
    heard_ = now();
    trouble_.clear();
  }

  void failed(const ApiError& error) {
    const std::lock_guard lock(mutex_);
    // The end of a version is part of the protocol, and the same trouble is told once.
    if (error.kind != Failure::kGone && trouble_ != error.text) {
      log::warning("Kubernetes {}: {}", owner_.options_.kind.plural, error.text);
    }
    trouble_ = error.text;
  }

  Reflector& owner_;
  const std::string namespace_;
  std::string version_;  // where the next watch begins; empty: list first
  std::atomic<bool> synced_ = false;
  mutable std::mutex mutex_;  // guards what follows
  std::condition_variable_any wake_;
  Instant heard_{};
  std::string trouble_;  // why the last call failed; empty: it did not
  std::jthread thread_;
};

Reflector::Reflector(Client& client, ReflectorOptions options) : client_(client), options_(std::move(options)) {
  if (options_.namespaces.empty()) watchers_.push_back(std::make_unique<Watcher>(*this, ""));
  for (const std::string& each : options_.namespaces) watchers_.push_back(std::make_unique<Watcher>(*this, each));
  for (const auto& watcher : watchers_) watcher->start();
}

Reflector::~Reflector() {
  for (const auto& watcher : watchers_) watcher->request_stop();
}

bool Reflector::synced() const {
  return std::ranges::all_of(watchers_, [](const auto& watcher) { return watcher->synced(); });
}

Status Reflector::fresh(const std::string& namespace_name) const {
  const Instant at = now();
  for (const auto& watcher : watchers_) {
    if (!watcher->covers(namespace_name)) continue;
    if (auto status = watcher->fresh(at); !status) return status;
  }
  return {};
}

Object Reflector::get(const ObjectKey& key) const {
  const std::lock_guard lock(mutex_);
  const auto it = objects_.find(key);
  return it == objects_.end() ? nullptr : it->second;
}

std::vector<Object> Reflector::list(const std::string& namespace_name) const {
  std::vector<Object> out;
  const std::lock_guard lock(mutex_);
  const auto begin = objects_.lower_bound(ObjectKey{namespace_name, ""});
  for (auto it = begin; it != objects_.end(); ++it) {
    if (!namespace_name.empty() && it->first.namespace_name != namespace_name) break;
    out.push_back(it->second);
  }
  return out;
}

std::vector<Object> Reflector::with_label(const std::string& namespace_name, const std::string& value) const {
  std::vector<Object> out;
  const std::lock_guard lock(mutex_);
  if (const auto found = index_.find({namespace_name, value}); found != index_.end()) {
    for (const auto& [name, object] : found->second) out.push_back(object);
  }
  return out;
}

json Reflector::trimmed(json object) const {
  drop_managed_fields(object);
  if (options_.trim) return options_.trim(std::move(object));
  return object;
}

void Reflector::update_index(const Change& change) {
  if (options_.index_label.empty()) return;
  const auto group_of = [&](const json& object) {
    return ObjectKey{change.key.namespace_name, label_of(object, options_.index_label)};
  };
  if (change.before) {
    const auto group = index_.find(group_of(*change.before));
    group->second.erase(change.key.name);
    if (group->second.empty()) index_.erase(group);
  }
  if (change.after) index_[group_of(*change.after)][change.key.name] = change.after;
}

void Reflector::change(const ObjectKey& key, Object after) {
  Change change{.key = key, .before = nullptr, .after = std::move(after)};
  {
    const std::lock_guard lock(mutex_);
    const auto it = objects_.find(key);
    if (it != objects_.end()) change.before = it->second;
    if (!change.before && !change.after) return;
    if (!change.after) {
      objects_.erase(it);
    } else if (change.before && is_unchanged(*change.before, *change.after)) {
      return;  // a new list has it again, or only a dropped part changed
    } else {
      objects_[key] = change.after;
    }
    update_index(change);
  }
  if (options_.changed) options_.changed(change);
}

void Reflector::replace(const std::string& namespace_name, std::vector<json> items) {
  std::map<ObjectKey, Object> present;
  for (json& item : items) {
    const ObjectKey key = key_of(item);
    present[key] = object_of(std::move(item));
  }
  std::vector<ObjectKey> gone;
  for (const Object& object : list(namespace_name)) {
    if (const ObjectKey key = key_of(*object); !present.contains(key)) gone.push_back(key);
  }
  for (const ObjectKey& key : gone) change(key, nullptr);
  for (auto& [key, object] : present) change(key, std::move(object));
}

}  // namespace guccho::ops::kube
