// The addresses of a place's next start.
#pragma once

#include <vector>

#include "operator/backend/local/place.h"
#include "operator/model/redis_cluster.h"

namespace guccho::ops::local {

// Asks the kernel; not for a place whose node runs.
bool ports_are_free(const Place& place);

struct Addresses {
  Place place;
  std::vector<uint16_t> busy;  // ports that were passed over, since another program has them
};

// The present addresses while they are as wished and can be had, else new ones. Of a node that `may_run` only the
// metrics port changes: others know the rest.
Result<Addresses> choose_addresses(const LocalSpec& local, const PlaceFacts& facts, const std::vector<PlaceFacts>& all,
                                   bool may_run);

}  // namespace guccho::ops::local
