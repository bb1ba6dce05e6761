// The dispatcher's checks and their order, and the locator's answers.
#include "tests/unit/runtime/rig.h"

namespace guccho::runtime::testing {
namespace {

using DispatcherTest = Rig;

TEST_F(DispatcherTest, RepliesKeepTheirOrderAcrossPartitions) {
  EXPECT_EQ(ask(connect(0), "SET a 1;SET b 2;GET a;GET b;PING"), "+OK|+OK|$1|1|$1|2|+PONG|");
  EXPECT_EQ(worker(1).databases()[Database()].keys(), 1U);
}

TEST_F(DispatcherTest, ArityComesBeforeTheLoginAndTheLoginBeforeTheRoute) {
  config::Config config;
  config.requirepass = "secret";
  node.users.replace(default_users(config));
  give_away("b");
  EXPECT_EQ(ask(connect(0), "GET;GET b"),
            "-ERR wrong number of arguments for 'get' command|-NOAUTH Authentication required.|");
}

TEST_F(DispatcherTest, ARedirectionIsCountedOnceByItsKind) {
  give_away("b");
  EXPECT_EQ(ask(connect(0), "GET b;MGET a b"),
            "-MOVED 3300 10.0.0.2:7000|-CROSSSLOT Keys in request don't hash to the same slot|");
  EXPECT_EQ(worker(0).stats().redirects_moved.value(), 1U);
  EXPECT_EQ(worker(0).stats().commands[commands::find_command("get")->id].rejected.value(), 1U);
}

TEST_F(DispatcherTest, FailingFilesRefuseWritesAndServeReads) {
  const Client client = connect(0);
  trouble.refuses_writes = true;
  EXPECT_EQ(ask(client, "SET b 1;GET b"), "-MISCONF the disk is full|$-1|");
  trouble.refuses_writes = false;
  EXPECT_EQ(ask(client, "SET b 1"), "+OK|");
}

TEST_F(DispatcherTest, AWriteWaitsForACongestedAofAndRunsOnce) {
  const Client client = connect(0);
  trouble.congested = true;
  EXPECT_EQ(ask(client, "INCR b;GET b"), "");
  trouble.congested = false;
  settle();
  EXPECT_EQ(client.read(), ":1|$1|1|");
}

TEST_F(DispatcherTest, ALoadingNodeSaysSo) {
  node.set_loading(true);
  EXPECT_EQ(ask(connect(0), "GET b"), "-LOADING Redis is loading the dataset in memory|");
}

using LocatorTest = Rig;

TEST_F(LocatorTest, ARouteIsCheckedAgainByTheNewestView) {
  const std::string_view args[] = {"GET", "b"};
  const auto recheck = [&] { return worker(0).locator().recheck_route(*commands::resolve(args), args, {}); };
  EXPECT_FALSE(recheck());
  give_away("b");
  EXPECT_EQ(recheck().kind, Refusal::Kind::kMoved);
}

TEST_F(LocatorTest, KeysOfBothWorkersNeedACallerThatMayNameAnyKeys) {
  const std::string_view args[] = {"MGET", "a", "b"};
  EXPECT_TRUE(worker(0).locator().find_target({}, *commands::resolve(args), args).refusal);
  const Target target = worker(0).locator().find_target({.any_keys = true}, *commands::resolve(args), args);
  EXPECT_FALSE(target.refusal);
  EXPECT_EQ(target.partitions, PartitionSet::all(2));
}

TEST(Refusal, ItsKindFollowsTheDecision) {
  const auto kind = [](const routing::Decision& decision) { return Refusal::of({}, decision, {}).kind; };
  EXPECT_EQ(kind(routing::Serve{}), Refusal::Kind::kNone);
  EXPECT_EQ(kind(routing::Down{routing::DownReason::kState}), Refusal::Kind::kClusterDown);
  EXPECT_EQ(kind(routing::Down{routing::DownReason::kReadOnly}), Refusal::Kind::kReadsOnly);
  EXPECT_EQ(kind(routing::Down{routing::DownReason::kUnbound}), Refusal::Kind::kOther);
}

}  // namespace
}  // namespace guccho::runtime::testing
