// A cluster's claims: their labels, owner and size, and the way out of a wrong storage class or size.
//
// A StatefulSet's template for claims cannot change. So the operator replaces a StatefulSet with a wrong one, and then
// deletes the claims that it made, but only those that were never bound.
#pragma once

#include "operator/backend/kubernetes/upkeep/upkeep.h"

namespace guccho::ops::kubernetes {

void keep_claims(Upkeep& upkeep);

// The storage that the cluster's nodes use, as large as the spec asks by now. The spec's, until a node has used any.
// `pod` is one that the new StatefulSet takes over, with its whole spec.
StorageSpec storage_for_new_sets(const Upkeep& upkeep, const json* pod = nullptr);

// Adds the user's labels and annotations, which some provisioners read only when a claim is made.
void annotate_claim_template(json& claim, const RedisCluster& cluster, const StorageSpec& storage);

}  // namespace guccho::ops::kubernetes
