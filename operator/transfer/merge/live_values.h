// Compares payloads with the values that the cluster has under the same names.
#pragma once

#include <map>
#include <optional>
#include <set>

#include "operator/transfer/import/digests.h"
#include "operator/transfer/merge/key_pipelines.h"

namespace guccho::transfer {

class LiveValues {
 public:
  LiveValues(const Payloads& payloads, KeyPipelines& pipelines);

  // `live_bytes` has the memory of each key that the cluster has, by the payload's number. Returns the numbers of the
  // payloads with the same value and the same expiry.
  Result<std::set<uint64_t>> find_equal(const std::vector<Payload>& batch,
                                        const std::map<uint64_t, uint64_t>& live_bytes);

 private:
  // Each compares the value alone.
  Result<bool> equals_dump(const Payload& payload, std::string_view dump);
  Result<bool> equals_big_value(const Payload& payload);
  Result<bool> equals_last_digest(const Payload& payload);

  const Payloads& payloads_;
  KeyPipelines& pipelines_;
  std::optional<uint64_t> digest_;  // of the last value that `digests_` has got
  Digests digests_;
};

}  // namespace guccho::transfer
