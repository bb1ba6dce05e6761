// A small API server for tests: it stores objects of any kind, compares versions as the real one does, and serves
// watches.
#pragma once

#include <algorithm>
#include <condition_variable>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include "tests/unit/operator_kubernetes_api/scripted_server.h"

namespace guccho::ops::kube {

class StubApi {
 public:
  // Called before each request is served; true: it has answered itself.
  using Intercept = std::function<bool(const Received&, Wire&)>;

  explicit StubApi(Intercept intercept = {}) : intercept_(std::move(intercept)) {}
  ~StubApi() {
    const std::lock_guard lock(mutex_);
    ended_ = true;
    changed_.notify_all();
  }

  ScriptedServer& server() { return server_; }

  // As somebody else would.
  nlohmann::json put(const ResourceKind& kind, nlohmann::json object) {
    const std::lock_guard lock(mutex_);
    const Place place = place_of(kind.path(key_of(object).namespace_name) + "/" + key_of(object).name);
    return store(place, std::move(object), objects_.contains(place) ? "MODIFIED" : "ADDED");
  }
  void remove(const ResourceKind& kind, const ObjectKey& key) {
    const std::lock_guard lock(mutex_);
    erase(place_of(kind.path(key.namespace_name) + "/" + key.name));
  }
  // Null: none.
  nlohmann::json get(const ResourceKind& kind, const ObjectKey& key) const {
    const std::lock_guard lock(mutex_);
    const auto it = objects_.find(place_of(kind.path(key.namespace_name) + "/" + key.name));
    return it == objects_.end() ? nlohmann::json() : it->second;
  }
  // The events that watches go on from are lost: they get 410.
  void forget_events() {
    const std::lock_guard lock(mutex_);
    oldest_ = ++version_;
    events_.clear();
  }

 private:
  struct Place {
    std::string collection;  // without the namespace: "/api/v1/pods"
    std::string space;
    std::string name;
    std::string subresource;
    auto operator<=>(const Place& other) const {
      return std::tie(collection, space, name) <=> std::tie(other.collection, other.space, other.name);
    }
    bool operator==(const Place& other) const { return (*this <=> other) == 0; }
    bool holds(const Place& one) const { return collection == one.collection && (space.empty() || space == one.space); }
  };
  struct Event {
    uint64_t version;
    std::string type;
    Place place;
    nlohmann::json object;
  };

  static Place place_of(const std::string& path) {
    std::vector<std::string> parts;
    for (size_t at = 0; at != std::string::npos;) {
      const size_t begin = at + 1;
      at = path.find('/', begin);
      parts.push_back(path.substr(begin, at == std::string::npos ? at : at - begin));
    }
    size_t next = parts[0] == "api" ? 2 : 3;
    Place out;
    for (size_t i = 0; i < next; ++i) out.collection += "/" + parts[i];
    if (parts.size() > next + 2 && parts[next] == "namespaces") {
      out.space = parts[next + 1];
      next += 2;
    }
    out.collection += "/" + parts.at(next++);
    if (next < parts.size()) out.name = parts[next++];
    if (next < parts.size()) out.subresource = parts[next];
    return out;
  }

  nlohmann::json store(const Place& place, nlohmann::json object, const std::string& type) {
    nlohmann::json& metadata = object["metadata"];
    metadata["resourceVersion"] = std::to_string(++version_);
    if (!metadata.contains("uid")) metadata["uid"] = "uid-" + std::to_string(version_);
    metadata["managedFields"] = {{{"manager", "somebody"}}};
    objects_[place] = object;
    events_.push_back({version_, type, place, object});
    changed_.notify_all();
    return object;
  }
  void erase(const Place& place) {
    const auto it = objects_.find(place);
    if (it == objects_.end()) return;
    nlohmann::json last = it->second;
    last["metadata"]["resourceVersion"] = std::to_string(++version_);
    events_.push_back({version_, "DELETED", place, last});
    objects_.erase(it);
    changed_.notify_all();
  }

  void serve(const Received& request, Wire& wire) {
    if (intercept_ && intercept_(request, wire)) return;
    const Place place = place_of(request.path());
    if (request.query("watch") == "true") {
      watch(place, request, wire);
      return;
    }
    std::unique_lock lock(mutex_);
    const auto it = objects_.find(place);
    // NOLINTNEXTLINE(performance-unnecessary-value-param)
    const auto answer = [&](int status, const nlohmann::json body) {  // a copy: others may change the object now
      lock.unlock();
      wire.reply(status, body);
    };
    const auto refuse = [&](int status, const char* reason, const std::string& message) {
      lock.unlock();
      wire.refuse(status, reason, message);
    };
    if (request.method == "POST") {
      Place made = place;
      made.name = key_of(request.body).name;
      if (objects_.contains(made)) return refuse(409, "AlreadyExists", made.name + " already exists");
      return answer(201, store(made, request.body, "ADDED"));
    }
    if (place.name.empty()) {
      nlohmann::json items = nlohmann::json::array();
      for (const auto& [where, object] : objects_) {
        if (place.holds(where)) items.push_back(object);
      }
      return answer(200, {{"metadata", {{"resourceVersion", std::to_string(version_)}}}, {"items", items}});
    }
    if (it == objects_.end()) return refuse(404, "NotFound", place.name + " not found");
    if (request.method == "GET") return answer(200, it->second);
    if (request.method == "DELETE") {
      erase(place);
      return answer(200, {{"kind", "Status"}});
    }
    const nlohmann::json& metadata = request.body.at("metadata");
    for (const char* field : {"resourceVersion", "uid"}) {
      if (metadata.contains(field) && metadata[field] != it->second["metadata"][field]) {
        return refuse(409, "Conflict", std::string("the object has been modified: ") + field);
      }
    }
    nlohmann::json next = request.body;
    if (place.subresource == "status") {
      next = it->second;
      next["status"] = request.body.at("status");
    } else if (it->second.contains("status")) {
      next["status"] = it->second["status"];
    }
    next["metadata"]["uid"] = it->second["metadata"]["uid"];
    return answer(200, store(place, next, "MODIFIED"));
  }

  void watch(const Place& place, const Received& request, Wire& wire) {
    uint64_t seen = std::stoull(request.query("resourceVersion"));
    std::unique_lock lock(mutex_);
    if (seen < oldest_) {
      lock.unlock();
      wire.refuse(410, "Expired", "too old resource version");
      return;
    }
    const auto end =
        std::chrono::steady_clock::now() + std::chrono::seconds(std::stoi(request.query("timeoutSeconds")));
    wire.begin_stream();
    while (!ended_) {
      std::string lines;
      if (seen < oldest_) {
        lines = R"({"type":"ERROR","object":{"kind":"Status","code":410,"reason":"Expired","message":"too old"}})"
                "\n";
      }
      for (const Event& event : events_) {
        if (event.version <= seen) continue;
        seen = event.version;
        if (place.holds(event.place)) {
          lines += nlohmann::json{{"type", event.type}, {"object", event.object}}.dump() + "\n";
        }
      }
      lock.unlock();
      const bool left = (!lines.empty() && !wire.chunk(lines)) || wire.silent_for(Millis(0));
      lock.lock();
      if (left || seen < oldest_) break;
      if (changed_.wait_until(lock, std::min(end, std::chrono::steady_clock::now() + Millis(50))) ==
              std::cv_status::timeout &&
          std::chrono::steady_clock::now() >= end) {
        break;
      }
    }
    lock.unlock();
    wire.end_stream();
  }

  const Intercept intercept_;
  mutable std::mutex mutex_;  // guards what follows
  std::condition_variable changed_;
  bool ended_ = false;
  uint64_t version_ = 100;
  uint64_t oldest_ = 0;
  std::map<Place, nlohmann::json> objects_;
  std::vector<Event> events_;
  ScriptedServer server_{[this](const Received& request, Wire& wire) { serve(request, wire); }};
};

// Looks again and again for at most 20 seconds: the machine may be busy.
template <class Condition>
[[nodiscard]] bool becomes_true(Condition condition) {
  const auto end = std::chrono::steady_clock::now() + std::chrono::seconds(20);
  while (std::chrono::steady_clock::now() < end) {
    if (condition()) return true;
    std::this_thread::sleep_for(Millis(5));
  }
  return condition();
}

}  // namespace guccho::ops::kube
