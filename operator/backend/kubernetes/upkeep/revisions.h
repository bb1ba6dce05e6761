// The configuration Secret of each revision, and the resource that a revision was rendered from: its source.
//
// The spec may be ahead of the pods, or wrong. So each configuration Secret names its source in an annotation, and the
// operator renders a deleted or edited object of an older revision from that.
#pragma once

#include <optional>
#include <string>

#include "operator/backend/kubernetes/config_check.h"
#include "operator/backend/kubernetes/upkeep/upkeep.h"

namespace guccho::ops::kubernetes {

// With the identity and the labels of the present resource. Nothing: it is not known.
std::optional<RedisCluster> source_of(Upkeep& upkeep, const std::string& revision);
// A revision besides this one that the cluster has run, and whose source is known; empty: there is none.
std::string earlier_revision(Upkeep& upkeep, const std::string& revision);

// Why no pod may be made from this resource. `problem` is its config_problem().
std::optional<Trouble> refusal_of_source(const RedisCluster& source, const std::optional<ConfigProblem>& problem,
                                         const ClusterObjects& objects, const KubernetesOptions& options);
std::optional<Trouble> refusal_of_source(const Upkeep& upkeep, const RedisCluster& source);
// Nodes that are newer than the operator judge their configuration themselves. Names the likely reason if they crash.
std::optional<Trouble> suspected_config(const RedisCluster& cluster, const std::optional<ConfigProblem>& problem,
                                        const ClusterObjects& objects);

// Keeps the Secret of each revision that a pod or a StatefulSet has, and removes the others.
void keep_configurations(Upkeep& upkeep);
// True: the Secret is there. Without a source it cannot be made.
bool keep_configuration(Upkeep& upkeep, const std::string& revision, const std::optional<RedisCluster>& source);

// A restored resource has no status, so the engine takes the operator's own release for it. If `pod` runs this spec
// with another release, that release is written into the status, and the pass ends. Then no pod restarts.
void restore_release(Upkeep& upkeep, const json& pod);

}  // namespace guccho::ops::kubernetes
