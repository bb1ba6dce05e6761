// Memory limits with a wrong unit.
#include "operator/model/refused_field.h"

#include <gmock/gmock.h>

namespace guccho::ops {
namespace {

TEST(RefusedField, AMemoryLimitWithAWrongUnit) {
  RedisCluster cluster;
  for (const char* limit : {"512m", "512", "512Ki"}) {
    cluster.spec.resources.limits.memory = limit;
    EXPECT_THAT(refused_field(cluster), testing::EndsWith("write 512Mi")) << limit;
  }
  for (const char* limit : {"", "0", "512M", "0.5Gi", "536870912000m"}) {
    cluster.spec.resources.limits.memory = limit;
    EXPECT_EQ(refused_field(cluster), "") << limit;
  }
  cluster.spec.config["memory-limit"] = "\"1MB\"";
  EXPECT_THAT(refused_field(cluster), testing::StartsWith("spec.config.memory-limit: 1MB"));
  cluster.spec.config["memory-limit"] = "1gb";
  EXPECT_EQ(refused_field(cluster), "");
}

}  // namespace
}  // namespace guccho::ops
