// The parts of a Job's pod that depend on its cluster and not on its command: image, resources and templates. Pure.
#pragma once

#include "operator/backend/kubernetes/rendering.h"

namespace guccho::ops::kubernetes {

inline constexpr const char* kJobContainer = "guccho";

// How the operator was installed.
struct JobOptions {
  std::string image;  // of the operator's release
  bool allow_pod_template = true;
  PodUser user = PodUser::kOfImage;
};

// The image of spec.jobs, or else that of the nodes. The Jobs of a cluster that is gone get the operator's.
std::string job_image(const RedisCluster& cluster, const JobOptions& options);

json default_job_resources();
// A restore to a point in time may hold the keys of one shard in memory, as a node does.
json replay_job_resources(const RedisCluster& cluster);

// Adds to a pod template what the cluster passes on, and then spec.jobs.
json fitted_pod(json pod, const RedisCluster& cluster, const JobOptions& options);

// The parts of the resource that change the pods of all Jobs, as the text of status.provenJobs.
std::string job_settings_of(const RedisCluster& cluster);
// The resource with status.provenJobs in place of those parts.
RedisCluster with_proven_jobs(RedisCluster cluster);

// True if spec.jobs.podTemplate has a part that the operator may not apply.
bool has_forbidden_job_template(const RedisCluster& cluster, const JobOptions& options);
// Whether the pods of Jobs get the addresses of Services in their environment.
bool has_service_links(const RedisCluster& cluster);

}  // namespace guccho::ops::kubernetes
