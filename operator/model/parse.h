// RedisCluster from and to text. The schema is the CRD file (deploy/manifests/crd/redisclusters.guccho.io.yaml), which
// is embedded in the binary: types, limits, defaults and unknown fields are judged by it alone, as the API server does,
// so that what `guccho up -f` accepts is what `kubectl apply` accepts.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "node/base/result.h"
#include "operator/model/redis_cluster.h"

namespace guccho::ops {

// A resource as to_json() and API servers write it, with its status; other text is read as parse_manifest() does.
// Errors name the field: "spec.primaries: must be at least 1, is 0".
Result<RedisCluster> parse_resource(std::string_view text);

// The one RedisCluster of a file as people save it: YAML or JSON as kubectl reads them, in UTF-8, also in a
// List or beside objects of other kinds, which are left alone. Errors name line and field: "line 6: spec.primaries:
// must be ...".
Result<RedisCluster> parse_manifest(std::string_view bytes);

// The RedisUsers of such a file.
Result<std::vector<RedisUser>> parse_users(std::string_view bytes);

// The spec of the RedisBackupStore with that name in such a file, as a JSON object.
Result<std::string> parse_store(std::string_view bytes, const std::string& name);

// The whole resource as a JSON document that parse_resource() takes; byte-stable: equal values give equal text. All but
// `created` and `deleting`, which only an API server can say.
std::string to_json(const RedisCluster& cluster);
std::string status_to_json(const RedisClusterStatus& status);
Result<RedisClusterStatus> status_from_json(std::string_view json);

}  // namespace guccho::ops
