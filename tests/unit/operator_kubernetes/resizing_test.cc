// Which changes of the resources a running pod takes, and how far its resize is.
#include "operator/backend/kubernetes/resizing.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "operator/backend/kubernetes/rendering.h"

namespace guccho::ops::kubernetes {
namespace {

using testing::HasSubstr;

// A running pod with 100m and 256Mi, and a spec that a test changes.
class PodResize : public testing::Test {
 protected:
  PodResize() {
    source.key = {"web", "shop"};
    source.status.version = "0.5.0";
    source.spec.resources = {.requests = {"100m", ""}, .limits = {"", "256Mi"}};
    cluster = source;
    pod = stateful_set(source, 0, 2, revision_of(source))["spec"]["template"];
    pod["metadata"]["generation"] = 1;
    asked()["requests"]["memory"] = "256Mi";
    apply();
  }

  json& asked() { return pod["spec"]["containers"][0]["resources"]; }
  // As the operator and the API server do.
  void ask() {
    pod.merge_patch(resizing_note(pod, revision_of(cluster), now));
    asked().merge_patch(resize_patch(cluster.spec)["spec"]["containers"][0]["resources"]);
    pod["metadata"]["generation"] = pod["metadata"]["generation"].get<int>() + 1;
    source = cluster;
  }
  // As the kubelet does.
  void apply() { pod["status"]["containerStatuses"] = json::array({{{"name", "node"}, {"resources", asked()}}}); }
  Resizing seen() const { return ResourceChange(source, cluster).of_pod(pod); }
  Resizing with(const ResourcesSpec& resources) {
    cluster.spec.resources = resources;
    return seen();
  }

  const UnixMillis now{Millis(1'700'000'000'000)};
  RedisCluster source;
  RedisCluster cluster;
  json pod;
};

TEST_F(PodResize, ItsRevisionChangesOnlyAtTheEnd) {
  EXPECT_EQ(with({.requests = {"0.25", ""}, .limits = {"", "0.5Gi"}}).state, Resizing::State::kPossible);
  ask();
  EXPECT_EQ(asked()["requests"]["memory"], "0.5Gi") << "a new pod would request its limit too";
  EXPECT_EQ(seen(), (Resizing{.state = Resizing::State::kAsked, .began = now}));
  EXPECT_EQ(resizing_note(pod, revision_of(cluster), now + Millis(5000)),
            resizing_note(pod, revision_of(cluster), now));
  asked() = json::parse(R"({"requests": {"cpu": "250m", "memory": "512Mi"}, "limits": {"memory": "512Mi"}})");
  apply();
  EXPECT_EQ(seen().state, Resizing::State::kApplied);
  EXPECT_NE(running_revision(pod), revision_of(cluster));
  pod.merge_patch(resized_note(pod, revision_of(cluster)));
  EXPECT_EQ(running_revision(pod), revision_of(cluster));
}

TEST_F(PodResize, SomeChangesNeedARestart) {
  EXPECT_EQ(with({.requests = {"100m", ""}, .limits = {"", "255Mi"}}).obstacle, "its memory limit falls");
  EXPECT_THAT(with({.requests = {"100m", ""}, .limits = {}}).obstacle, HasSubstr("cannot remove limits.memory"));
  EXPECT_THAT(with({.requests = {"2", ""}, .limits = {"", "256Mi"}}).obstacle, HasSubstr("workers"));
  source.spec.config["io-threads"] = cluster.spec.config["io-threads"] = "2";
  EXPECT_EQ(seen().state, Resizing::State::kPossible);

  pod["spec"]["containers"][0]["resizePolicy"] = json::parse(R"([{"restartPolicy": "RestartContainer"}])");
  EXPECT_THAT(seen().obstacle, HasSubstr("resizePolicy"));
  pod["status"]["containerStatuses"][0].erase("resources");
  EXPECT_THAT(seen().obstacle, HasSubstr("reports no resources"));
  cluster.spec.image = "other";
  EXPECT_EQ(seen(), Resizing());
}

TEST_F(PodResize, AFirstMemoryLimitIsALowerOne) {
  source.spec.resources.limits.memory.clear();
  asked().erase("limits");
  apply();
  EXPECT_EQ(seen().obstacle, "its memory limit falls");
}

TEST_F(PodResize, AnInfeasibleOneIsTakenBackInPlace) {
  const RedisCluster first = cluster;
  cluster.spec.resources.limits.memory = "1Ti";
  ask();
  pod["status"]["conditions"] = json::parse(
      R"([{"type": "PodResizePending", "reason": "Infeasible", "message": "no capacity", "observedGeneration": 2}])");
  EXPECT_EQ(seen().state, Resizing::State::kImpossible);
  EXPECT_THAT(seen().obstacle, HasSubstr("infeasible: no capacity"));

  cluster.spec.resources.limits.memory = "1Gi";
  ask();
  EXPECT_EQ(seen().state, Resizing::State::kAsked) << "the verdict is about the earlier request";

  cluster = first;
  EXPECT_NE(running_revision(pod), revision_of(first));
  EXPECT_EQ(seen().state, Resizing::State::kPossible);
  ask();
  EXPECT_EQ(seen().state, Resizing::State::kApplied);
}

}  // namespace
}  // namespace guccho::ops::kubernetes
