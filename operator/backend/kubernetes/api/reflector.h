// A copy of all objects of one kind, kept fresh by a list and a watch in threads of its own. Reading it asks nobody.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <mutex>
#include <nlohmann/json.hpp>
#include <string>
#include <thread>
#include <vector>

#include "node/base/result.h"
#include "operator/backend/kubernetes/api/client.h"

namespace guccho::ops::kube {

// Objects never change once they are here.
using Object = std::shared_ptr<const nlohmann::json>;
// Without metadata.managedFields, which is often half of an object and for the API server alone.
Object object_of(nlohmann::json value);

// The value of a label; empty: the object has no such label.
std::string label_of(const nlohmann::json& object, const std::string& name);

struct Change {
  ObjectKey key;  // without a namespace for kinds that have none
  Object before;  // null: it is new
  Object after;   // null: it is gone
};

struct ReflectorOptions {
  ResourceKind kind;
  std::vector<std::string> namespaces;  // empty: all; else one watch for each
  std::string labels;                   // as kubectl's -l takes them
  // Called after each change, from the thread of its namespace's watch: it must not wait for long, nor destroy the
  // reflector.
  std::function<void(const Change&)> changed;
  // Returns the part of an object to keep, which must include its name and namespace. If it drops the resourceVersion,
  // an object changes only when a kept part changes.
  std::function<nlohmann::json(nlohmann::json)> trim;
  std::string index_label;  // for with_label(); empty: none
  // Each watch ends after this time, and the next one costs an API call. Nothing else shows that the machine of an API
  // server died, so the copy can lag by this time and 10 s.
  std::chrono::seconds renewal{120};
};

class Reflector {
 public:
  // Begins at once. The client must outlive it.
  Reflector(Client& client, ReflectorOptions options);
  ~Reflector();
  Reflector(const Reflector&) = delete;
  Reflector& operator=(const Reflector&) = delete;

  // Everything has been listed at least once. Before, a missing object means nothing.
  bool synced() const;
  // An error until all is synced, and when the API server is silent for kStale beyond the end of a watch.
  // It judges only this namespace, so that a deleted or forbidden one holds up no other. Empty: all.
  Status fresh(const std::string& namespace_name = {}) const;
  static constexpr Millis kStale{60'000};

  Object get(const ObjectKey& key) const;  // null: none
  // In the order of their keys; an empty namespace means all.
  std::vector<Object> list(const std::string& namespace_name = {}) const;
  // The objects of a namespace whose index label has this value, in the order of their names.
  std::vector<Object> with_label(const std::string& namespace_name, const std::string& value) const;

 private:
  class Watcher;
  // Stores the object, or removes it if it is null.
  void change(const ObjectKey& key, Object after);
  // What is in this namespace (empty: in all) is exactly this.
  void replace(const std::string& namespace_name, std::vector<nlohmann::json> items);
  nlohmann::json trimmed(nlohmann::json object) const;
  void update_index(const Change& change);

  Client& client_;
  const ReflectorOptions options_;
  mutable std::mutex mutex_;  // guards the objects and the index
  std::map<ObjectKey, Object> objects_;
  std::map<ObjectKey, std::map<std::string, Object>> index_;  // by namespace and label value, then by name
  std::vector<std::unique_ptr<Watcher>> watchers_;            // last: their threads end first
};

}  // namespace guccho::ops::kube
