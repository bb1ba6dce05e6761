// A planned hand-over sends no client to a name whose old address a DNS cache may still have.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "tests/unit/operator_plan/scene.h"

namespace guccho::ops {
namespace {

using testing::ElementsAre;
using testing::HasSubstr;
using testing::IsEmpty;
using testing::StartsWith;

// A cluster of pods with TLS.
class CachedNames : public testing::Test {
 protected:
  void form(int primaries, int replicas) {
    s = Scene(primaries, replicas);
    s.desired.spec.tls = TlsSpec();
    s.observed.world.has_pods = true;
    s.observed.world.at = s.now;
    s.formed();
  }
  void replace_pod(InstanceId place) {
    s.instance(place).incarnation = {"next-" + place.str()};
    s.instance(place).revision = s.observed.world.revisions[place.shard] = revision_of(s.desired);
  }
  void pass(int seconds) {
    s.remember();
    s.observed.world.at = s.now += std::chrono::seconds(seconds);
  }

  Scene s{1, 1};
};

TEST_F(CachedNames, ARolloutRestartsTheReplicasOfOtherShardsWhileItWaits) {
  form(2, 1);
  s.desired.spec.config["databases"] = "4";
  replace_pod({0, 1});
  EXPECT_THAT(words(s.run()), ElementsAre(StartsWith("restart 1-1")));
  pass(10);
  replace_pod({1, 1});
  pass(20);
  EXPECT_THAT(words(s.run()), IsEmpty());
  EXPECT_THAT(condition(s.run(), "Progressing").message,
              HasSubstr("DNS caches may still have the old address of c-0-1"));
  EXPECT_EQ(condition(s.run(), "RolloutBlocked").status, ConditionStatus::kFalse);
  pass(5);
  EXPECT_THAT(words(s.run()), ElementsAre(StartsWith("let 0-1")));
}

TEST_F(CachedNames, NobodyWaitsWhereRedirectionsNameAddresses) {
  form(1, 1);
  s.desired.spec.tls.reset();
  s.desired.spec.config["cluster-preferred-endpoint-type"] = "ip";
  s.desired.spec.config["databases"] = "4";
  replace_pod({0, 1});
  EXPECT_THAT(words(s.run()), ElementsAre(StartsWith("let 0-1")));
  s.desired.spec.config["cluster-preferred-endpoint-type"] = "hostname";
  replace_pod({0, 1});
  EXPECT_THAT(words(s.run()), IsEmpty());
}

TEST_F(CachedNames, ALeavingPrimaryWaitsToo) {
  form(1, 1);
  s.fail_over({0, 1});
  s.desired.spec.replicas_per_primary = 0;
  replace_pod({0, 0});
  pass(30);
  EXPECT_THAT(words(s.run()), IsEmpty());
  pass(5);
  EXPECT_THAT(words(s.run()), ElementsAre(StartsWith("let 0-0")));
}

TEST_F(CachedNames, ADrainDoesNotWait) {
  form(1, 1);
  replace_pod({0, 1});
  s.instance({0, 0}).evicting = true;
  EXPECT_THAT(words(s.run()), ElementsAre(StartsWith("let 0-1")));
}

}  // namespace
}  // namespace guccho::ops
