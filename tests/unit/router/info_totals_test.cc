// Which fields of INFO are joined over the nodes, and how.
#include "node/runtime/router/fanout/info_totals.h"

#include <gtest/gtest.h>

namespace guccho::runtime {
namespace {

TEST(InfoTotals, ReplicasAddTheirLookupsButNotTheirPrimarysEvents) {
  const std::string_view own =
      "# Stats\r\nkeyspace_hits:1\r\nexpired_keys:10\r\nsync_full:7\r\nempty:\r\n\r\n# CPU\r\n";
  const NodeInfos infos{.of_primaries = {"keyspace_hits:2\r\nexpired_keys:10\r\nsync_full:1\r\n",
                                         "keyspace_hits:4\r\nexpired_keys:20\r\n"},
                        .of_others = {own}};
  EXPECT_EQ(with_totals(own, infos),
            "# Stats\r\nkeyspace_hits:7\r\nexpired_keys:30\r\nsync_full:7\r\nempty:\r\n\r\n# CPU\r\n");
  EXPECT_EQ(with_totals(own, {}), own);
}

TEST(InfoTotals, FilesAreAsGoodAsTheWorst) {
  const std::string_view good = "rdb_bgsave_in_progress:0\r\nrdb_last_save_time:100\r\nrdb_last_bgsave_status:ok\r\n";
  const std::string_view bad = "rdb_bgsave_in_progress:1\r\nrdb_last_save_time:99\r\nrdb_last_bgsave_status:err\r\n";
  EXPECT_EQ(with_totals(good, {.of_primaries = {good, bad, good}, .of_others = {}}), bad);
}

TEST(InfoTotals, AReplicatedCommandCountsOnce) {
  const std::string figures = ":calls=2,usec=3,usec_per_call=1.50,rejected_calls=1,failed_calls=0\r\n";
  const std::string own = "# Commandstats\r\ncmdstat_get" + figures + "cmdstat_set" + figures;
  const std::string primary = own + "cmdstat_ttl" + figures;
  EXPECT_EQ(with_totals(own, {.of_primaries = {primary}, .of_others = {own}}),
            "# Commandstats\r\ncmdstat_get:calls=4,usec=6,usec_per_call=1.50,rejected_calls=2,failed_calls=0\r\n"
            "cmdstat_set" +
                figures + "cmdstat_ttl" + figures);
}

}  // namespace
}  // namespace guccho::runtime
