// Transactions, scripts and expiry on real workers, and the section that they share.
#include "tests/unit/runtime/rig.h"

namespace guccho::runtime::testing {
namespace {

using TransactionsTest = Rig;

TEST_F(TransactionsTest, ATransactionRunsAtTheWorkerOfItsConnection) {
  EXPECT_EQ(ask(connect(0), "MULTI;INCR a;INCR a;EXEC"), "+OK|+QUEUED|+QUEUED|*2|:1|:2|");
  EXPECT_EQ(worker(0).stats().commands[commands::find_command("incr")->id].calls.value(), 2U);
}

TEST_F(TransactionsTest, AChangeAtAnotherWorkerBreaksTheWatch) {
  const Client client = connect(0);
  EXPECT_EQ(ask(client, "WATCH a"), "+OK|");
  EXPECT_EQ(worker(1).partition().watches.size(), 1U);
  EXPECT_EQ(ask(connect(1), "SET a 5"), "+OK|");
  EXPECT_EQ(ask(client, "MULTI;INCR a;EXEC;GET a"), "+OK|+QUEUED|*-1|$1|5|");
}

TEST_F(TransactionsTest, ARefusalLosesTheTransactionAndANestedMultiDoesNot) {
  const Client client = connect(0);
  EXPECT_TRUE(
      ask(client, "MULTI;INCR b;INCR;EXEC").ends_with("-EXECABORT Transaction discarded because of previous errors.|"));
  EXPECT_EQ(ask(client, "MULTI;MULTI;INCR b;EXEC"), "+OK|-ERR MULTI calls can not be nested|+QUEUED|*1|:1|");
}

TEST_F(TransactionsTest, ARefusedExecEndsItsTransaction) {
  const Client client = connect(0);
  EXPECT_EQ(ask(client, "MULTI;INCR b"), "+OK|+QUEUED|");
  trouble.refuses_writes = true;
  EXPECT_EQ(ask(client, "EXEC;GET b"), "-EXECABORT Transaction discarded because of: MISCONF the disk is full|$-1|");
}

using ScriptRunnerTest = Rig;

TEST_F(ScriptRunnerTest, TheHeadOfAScriptDecidesWhetherItWrites) {
  const auto may_write = [&](std::string_view script) {
    const std::string_view args[] = {"EVAL", script, "0"};
    return worker(0).script_inspector().may_write(*commands::resolve(args), args);
  };
  EXPECT_TRUE(may_write("return 1"));
  EXPECT_FALSE(may_write("#!lua flags=no-writes\nreturn 1"));
}

TEST_F(ScriptRunnerTest, AScriptMayNotTouchAKeyOfAnotherNode) {
  give_away("a");
  EXPECT_TRUE(ask(connect(0), R"lua(EVAL "return redis.call('GET','a')" 1 b)lua").contains("non local key"));
}

using ExecutorTest = Rig;

TEST_F(ExecutorTest, CallsFailuresHitsAndMissesAreCounted) {
  ask(connect(0), "GET b;SET b x;GET b;INCR b");
  const metrics::WorkerStats& stats = worker(0).stats();
  EXPECT_EQ(stats.commands_processed.value(), 4U);
  EXPECT_EQ(stats.commands[commands::find_command("incr")->id].failed.value(), 1U);
  EXPECT_EQ(stats.keyspace_hits.value(), 1U);
  EXPECT_EQ(stats.keyspace_misses.value(), 1U);
}

using ExpiryTest = Rig;

TEST_F(ExpiryTest, DueKeysGoUnlessWritesArePaused) {
  EXPECT_EQ(ask(connect(0), "SET b 1 EX 100;SET {b}stays 1"), "+OK|+OK|");
  const auto keys_after_a_cycle = [&] {
    worker(0).clock().now = wall_now() + Millis(200'000);
    Expiry expiry(worker(0), {worker(0).executor()});
    do {
      expiry.step();
    } while (expiry.has_more());
    return node.workers.key_count();
  };
  pause_writes();
  EXPECT_EQ(keys_after_a_cycle(), 2U);
  unpause();
  EXPECT_EQ(keys_after_a_cycle(), 1U);
}

using SectionJobsTest = Rig;

TEST_F(SectionJobsTest, AJobThatWritesWaitsForTheEndOfAPause) {
  const Client client = connect(0);
  int runs = 0;
  pause_writes();
  worker(0).section_jobs().request({.client_id = client.id, .writes = true, .run = [&](Connection&) { ++runs; }});
  EXPECT_EQ(runs, 0);
  unpause();
  EXPECT_EQ(runs, 1);
}

}  // namespace
}  // namespace guccho::runtime::testing
