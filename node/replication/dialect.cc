// Which requests are newer than Redis 7.0, and which replicas are.
#include "node/replication/dialect.h"

#include <algorithm>

namespace guccho::replication {

namespace {

bool is_at(const cluster::NodeView& n, std::string_view ip, uint16_t port) {
  return n.ip == ip && port != 0 && (n.tcp_port == port || n.tls_port == port);
}

bool knows_field_expiry(const ReplicaHello& hello, const config::Config& config) {
  constexpr int kFirstValkey = 9;
  // Who only takes the data set sees its RDB version.
  if (hello.rdb_only || hello.can_field_expiry) return true;
  return hello.major_version != 0 ? hello.major_version >= kFirstValkey : config.repl_assume_field_expiry;
}

}  // namespace

bool is_other_server(const ReplicaHello& hello, std::string_view ip, const cluster::View& view) {
  return std::ranges::any_of(view.nodes,
                             [&](const auto& n) { return n.is_other_server() && is_at(n, ip, hello.listening_port); });
}

std::vector<Feature> unknown_features(const ReplicaHello& hello, const config::Config& config) {
  std::vector<Feature> unknown;
  if (!knows_field_expiry(hello, config)) unknown.push_back(Feature::kFieldExpiry);
  // The JSON modules of other servers read some paths differently, so their copies could differ unnoticed.
  if (!hello.rdb_only && !hello.can_json) unknown.push_back(Feature::kJson);
  // No other server says whether it has loaded the modules, and Valkey's Bloom filters have another format.
  if (!hello.rdb_only && !hello.can_bloom) unknown.push_back(Feature::kBloomOrSuggestions);
  if (!hello.rdb_only && !hello.can_sketches) unknown.push_back(Feature::kSketches);
  return unknown;
}

std::string_view refusal_for(Feature unknown) {
  if (unknown == Feature::kJson) return "JsonUnknown: there are JSON documents here, and the replica is not Guccho";
  if (unknown == Feature::kBloomOrSuggestions)
    return "TypeUnknown: there are Bloom filters or suggestions here, and the replica is not Guccho";
  if (unknown == Feature::kSketches)
    return "TypeUnknown: there are time series, cuckoo filters or sketches here, and the replica is older or is not "
           "Guccho";
  return "FieldExpiryUnknown: hashes here have fields that expire, and the replica did not say that it knows them (for "
         "Redis 7.4, set repl-assume-field-expiry)";
}

}  // namespace guccho::replication
