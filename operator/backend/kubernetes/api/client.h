// Calls to the Kubernetes API server. call() and stream() are the border that a test may stand in for; all other calls
// are built from them. Safe to call from several threads.
#pragma once

#include <functional>
#include <memory>
#include <nlohmann/json.hpp>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "operator/backend/answer.h"
#include "operator/backend/backend.h"
#include "operator/backend/kubernetes/api/api_error.h"
#include "operator/backend/kubernetes/api/config.h"
#include "operator/backend/kubernetes/api/resource_kind.h"
#include "operator/model/redis_cluster.h"

namespace guccho::ops::kube {

enum class Method { kGet, kPost, kPut, kPatch, kDelete };

struct Request {
  Method method = Method::kGet;
  std::string path;                                        // "/api/v1/pods"
  std::vector<std::pair<std::string, std::string>> query;  // not yet encoded
  nlohmann::json body;                                     // null: none
  std::string content_type = "application/json";
};

struct Reply {
  int status = 200;
  nlohmann::json body;
};

struct ObjectList {
  std::vector<nlohmann::json> items;  // each with its apiVersion and kind
  std::string version;                // where a watch goes on from
};

// Bounds the memory of a list: only one page of whole objects is held at a time.
struct Paging {
  int size = 500;                                      // objects in a page, fewer when such a page is refused
  std::function<nlohmann::json(nlohmann::json)> trim;  // returns the part of an object to keep; none: all of it
};

// What an object must still be to be removed, and how.
struct Removal {
  std::string uid;          // empty: any; so is the version
  std::string version;      // resourceVersion
  std::string propagation;  // "Foreground", "Background" or "Orphan"; empty: the kind's default
  std::optional<int> grace_seconds;
};

struct Created {
  nlohmann::json object;
  bool created = false;  // otherwise it was there, and may be somebody else's
};

class Client {
 public:
  static constexpr std::string_view kFieldManager = "guccho-operator";

  virtual ~Client() = default;

  // An answer of 2xx; any other one is an error. 429 and 503 with Retry-After are tried again if that fits into the
  // timeout, reads also after a cut connection. A write is sent once: without an answer it is Unanswered.
  virtual ApiResult<Reply> call(const Request& request, const CallContext& context) = 0;

  // Passes on each line of an answer that may have no end, until `line` returns false, the server ends the answer or a
  // stop is requested. It is an error if the answer is cut, or if it has not ended at the timeout.
  virtual ApiResult<void> stream(const Request& request, const std::function<bool(std::string_view)>& line,
                                 const CallContext& context) = 0;

  ApiResult<nlohmann::json> get(const ResourceKind& kind, const ObjectKey& key, const CallContext& context);
  // All objects of this kind as they are now, in pages; an empty namespace means all. Labels as kubectl's -l takes
  // them.
  ApiResult<ObjectList> list(const ResourceKind& kind, const std::string& namespace_name, const std::string& labels,
                             const CallContext& context, const Paging& paging = {});

  // Objects name themselves in their metadata; apiVersion and kind are filled in. The result is the object as stored.
  ApiResult<nlohmann::json> create(const ResourceKind& kind, nlohmann::json object, const CallContext& context);
  // Also reads the object when one of this name exists, or when the create got no answer: look whose it is.
  ApiResult<Created> create_or_get(const ResourceKind& kind, const nlohmann::json& object, const CallContext& context);
  // Conflict if it changed since its metadata.resourceVersion. A subresource is "status" or "scale".
  ApiResult<nlohmann::json> replace(const ResourceKind& kind, nlohmann::json object, const CallContext& context,
                                    std::string_view subresource = {});
  // A merge patch: null removes a field. metadata.resourceVersion in it is a condition.
  ApiResult<nlohmann::json> patch(const ResourceKind& kind, const ObjectKey& key, const nlohmann::json& patch,
                                  const CallContext& context, std::string_view subresource = {});
  // Server-side apply by force as kFieldManager: fields that we sent before and do not send now disappear. Without a
  // metadata.resourceVersion, the object is made if it is missing. With one, there must be a metadata.uid, too, and it
  // is a Conflict if the object changed since or is gone: by the version alone, Kubernetes would make a removed object
  // again.
  ApiResult<nlohmann::json> apply(const ResourceKind& kind, nlohmann::json object, const CallContext& context);
  // Asks for its removal; it may be there for long. NotFound if it is gone, Conflict if it is not what was meant.
  ApiResult<void> remove(const ResourceKind& kind, const ObjectKey& key, const Removal& removal,
                         const CallContext& context);

  // What people see with kubectl describe. `about` is the object with its metadata, apiVersion and kind.
  ApiResult<void> create_event(const nlohmann::json& about, const Event& event, const CallContext& context);
};

// A client over the network. An error when the configuration cannot work; nothing is sent yet.
Result<std::unique_ptr<Client>> make_client(const Config& config);

// The name of an object, from its metadata.
ObjectKey key_of(const nlohmann::json& object);
// Its metadata.resourceVersion: equal or not, nothing else.
std::string version_of(const nlohmann::json& object);

}  // namespace guccho::ops::kube
