// The operator in a world whose writes are slow, and what an idle, paused or deleted cluster costs it.
#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <condition_variable>
#include <fstream>

#include "node/base/log.h"
#include "operator/engine/engine.h"
#include "operator/engine/log_lines.h"
#include "tests/unit/operator_engine/driver.h"

namespace guccho::ops::patience_test {
namespace {

using namespace std::chrono_literals;
using testing::ElementsAre;
using testing::EndsWith;

// Each write that changes something waits for an admission webhook.
class WebhookWorld : public FakeWorld {
 public:
  Millis delay{};
  bool maintain_writes = false;  // each time
  std::vector<Trouble> troubles;
  int maintains = 0;
  int terms_told = 0;
  std::vector<Millis> ages_at_restart;  // of the observation
  int disconnects = 0;

  class OwnClock : public Clock {
   public:
    explicit OwnClock(const WebhookWorld& world) : world_(world) {}
    Instant now() const override { return Instant(Micros(wall().time_since_epoch())); }
    UnixMillis wall() const override { return world_.now() + world_.waited_; }

   private:
    const WebhookWorld& world_;
  } clock{*this};

  void wait(Millis time) { waited_ += time; }

  Result<World> observe(const RedisCluster& cluster, const CallContext& call) override {
    observed_ = clock.wall();
    auto world = FakeWorld::observe(cluster, call);
    if (world) world->troubles = troubles;
    return world;
  }
  void disconnect(const NodeRef&) override { ++disconnects; }
  using FakeWorld::accept_term;
  Answer accept_term(const RedisCluster& cluster, FencingTerm term, const CallContext& call) override {
    ++terms_told;
    return admitted(call) ? FakeWorld::accept_term(cluster, term, call) : late();
  }
  Answer maintain(const RedisCluster& cluster, const CallContext& call) override {
    ++maintains;
    return !maintain_writes || admitted(call) ? FakeWorld::maintain(cluster, call) : late();
  }
  Answer ensure_shard(const RedisCluster& cluster, int shard, int size, const std::string& revision,
                      const CallContext& call) override {
    const bool same = FakeWorld::observe(cluster, call)->revisions[shard] == revision;
    return same || admitted(call) ? FakeWorld::ensure_shard(cluster, shard, size, revision, call) : late();
  }
  Answer restart(const ObjectKey& cluster, InstanceId id, const Incarnation& run, const CallContext& call) override {
    ages_at_restart.push_back(clock.wall() - observed_);
    return admitted(call) ? FakeWorld::restart(cluster, id, run, call) : late();
  }

 private:
  bool admitted(const CallContext& call) {
    wait(std::min(delay, call.timeout));
    return delay < call.timeout;
  }
  static Answer late() { return Answer::unanswered("no answer in time"); }

  Millis waited_{};
  UnixMillis observed_{};
};

struct Patient {
  Patient(int primaries, int replicas, size_t idle_watch_above = 1)
      : reconciler({world, world, world, world, world.clock},
                   {.write_timeout = 35s, .log_events = true, .idle_watch_above = idle_watch_above}) {
    world.put_resource(cluster_of(primaries, replicas));
  }
  Outcome round() {
    Outcome outcome = reconciler.reconcile({"default", "c"}, {});
    world.step();
    return outcome;
  }
  bool settle() {
    for (int i = 0; i < 500; ++i) {
      const Outcome outcome = round();
      if (outcome.plan && outcome.plan->steps.empty() && outcome.plan->status.phase == Phase::kReady) return true;
    }
    return false;
  }
  void rounds(int count) {
    for (int i = 0; i < count; ++i) round();
  }
  // After the time that the last round asked for. True if that took a whole round.
  bool plans_again() {
    world.wait(5s);
    return reconciler.look_again({"default", "c"}, {}).plan.has_value();
  }
  ConditionStatus stored(const char* type) { return world.resource().status.condition(type)->status; }

  WebhookWorld world;
  Reconciler reconciler;
};

// Collects the log while it exists.
class LogFile {
 public:
  LogFile() { EXPECT_TRUE(log::configure(log::Level::kNotice, path_)); }
  ~LogFile() {
    log::configure(log::Level::kNotice, "");
    ::unlink(path_.c_str());
  }
  std::vector<std::string> lines() const {
    std::vector<std::string> out;
    std::ifstream file(path_);
    for (std::string line; std::getline(file, line);) out.push_back(line);
    return out;
  }

 private:
  const std::string path_ = testing::TempDir() + "guccho-operator-log-" + std::to_string(::getpid());
};

TEST(Webhook, OfThirtySecondsOnlyDelaysAndNoRestartUsesAnOldObservation) {
  Patient p(3, 1);
  p.world.delay = 30s;
  p.world.maintain_writes = true;
  ASSERT_TRUE(p.settle());
  p.world.resource().spec.config["tcp-backlog"] = "20";
  ASSERT_TRUE(p.settle());
  EXPECT_THAT(p.world.ages_at_restart, testing::AllOf(testing::SizeIs(6), testing::Each(testing::Le(5s))));
}

TEST(Webhook, ThatNeverAnswersDoesNotStopAFailover) {
  Patient p(1, 1);
  ASSERT_TRUE(p.settle());
  p.world.delay = 1h;
  p.world.maintain_writes = true;
  p.world.hold_down({0, 0}, true);
  p.world.kill({0, 0});
  p.rounds(5);
  EXPECT_EQ(p.world.nodes().find({0, 1})->role(), Role::kPrimary);
}

// The rounds of the objects named "slow" wait until the round of another object has run.
class BlockingStore : public FakeWorld {
 public:
  Result<FencingTerm> term() override { return FencingTerm{1}; }
  Result<std::optional<RedisCluster>> get(const ObjectKey& key, const CallContext&) override {
    std::unique_lock lock(mutex_);
    released_ |= key.name != "slow";
    changed_.notify_all();
    gave_up |= !changed_.wait_for(lock, 20s, [&] { return released_; });
    return std::nullopt;
  }
  bool gave_up = false;

 private:
  std::mutex mutex_;
  std::condition_variable changed_;
  bool released_ = false;
};

TEST(Webhook, ThatHoldsEveryThreadDoesNotHoldOtherClusters) {
  BlockingStore world;
  const SystemClock clock;
  std::stop_source stop;
  Engine engine({world, world, world, world, clock}, {},
                [&](const ObjectKey&, const Outcome&) { stop.request_stop(); });
  for (const char* space : {"a", "b", "c"}) engine.wake({space, "slow"});
  engine.wake({"d", "quick"});
  engine.run(2, stop.get_token());
  EXPECT_FALSE(world.gave_up);
}

TEST(Paused, OnlyMaintains) {
  Patient p(1, 1);
  ASSERT_TRUE(p.settle());
  p.world.resource().spec.paused = true;
  p.world.resource().spec.primaries = 2;
  const int maintains = p.world.maintains;
  const int acts = p.world.acts();
  p.rounds(3);
  EXPECT_EQ(p.world.maintains, maintains + 3);
  p.world.resource().deleting = true;
  p.rounds(3);
  EXPECT_EQ(p.world.maintains, maintains + 3);
  EXPECT_EQ(p.world.acts(), acts);
}

TEST(Idle, ALastingWarningIsOneEvent) {
  Patient p(3, 1);
  p.world.troubles = {{"NoMemoryLimit", "NoLimit", "no limit is set"}};
  ASSERT_TRUE(p.settle());
  for (int i = 0; i < 5; ++i) {
    p.world.wait(EventFilter::kSilence);
    p.round();
  }
  EXPECT_EQ(std::ranges::count(p.world.events(), std::string("NoLimit"), &Event::reason), 1);
}

TEST(Idle, FewClustersGetWholeRounds) {
  Patient p(3, 1);
  ASSERT_TRUE(p.settle());
  p.rounds(60);
  EXPECT_TRUE(p.plans_again());
  EXPECT_EQ(p.world.disconnects, 0);
}

TEST(Idle, ManyClustersGetAWholeRoundOnceAMinuteAndKeepOneConnection) {
  Patient p(3, 2, /*idle_watch_above=*/0);
  ASSERT_TRUE(p.settle());
  p.rounds(60);
  p.world.disconnects = 0;
  int whole = 0;
  for (int i = 0; i < 24; ++i) whole += p.plans_again();
  EXPECT_EQ(whole, 2);
  EXPECT_EQ(p.world.disconnects, 2 * 8);
}

// Nothing wakes the operator in any of these.
TEST(Idle, TheNextLookNoticesEachFailure) {
  const std::vector<std::function<void(FakeWorld&)>> failures = {
      [](FakeWorld& world) { world.freeze({0, 0}, true); },
      [](FakeWorld& world) { world.freeze({0, 1}, true); },
      [](FakeWorld& world) {
        world.hold_down({1, 0}, true);
        world.kill({1, 0});
      },
      [](FakeWorld& world) { world.lose_storage({1, 1}); },
      [](FakeWorld& world) { world.freeze({2, 1}, true); },
      [](FakeWorld& world) { world.take_lead(); },
  };
  for (size_t i = 0; i < failures.size(); ++i) {
    Patient p(3, 1, /*idle_watch_above=*/0);
    ASSERT_TRUE(p.settle());
    p.rounds(60);
    ASSERT_FALSE(p.plans_again());
    failures[i](p.world);
    for (int step = 0; step < 20; ++step) p.world.step();
    EXPECT_TRUE(p.plans_again()) << i;
  }
}

TEST(WorkQueue, TellsAChangeFromTheEndOfAWait) {
  WorkQueue queue;
  const ObjectKey key{"n", "a"};
  const auto next_was_added = [&] { return queue.was_added(*queue.take(Instant(1h))); };
  queue.add(key, Instant());
  EXPECT_TRUE(next_was_added());
  queue.done(key, Instant(), Instant());
  EXPECT_FALSE(next_was_added());
  queue.add(key, Instant());
  queue.done(key, Instant(), Instant());
  EXPECT_TRUE(next_was_added());
}

// A round takes 100 ms.
TEST(UrgentStatus, IsWrittenWithinASecondAndOnceASecond) {
  Patient p(3, 1);
  ASSERT_TRUE(p.settle());
  p.rounds(11);
  EXPECT_EQ(p.stored("Ready"), ConditionStatus::kTrue);
  ++p.world.resource().generation;
  p.rounds(11);
  EXPECT_EQ(p.world.resource().status.observed_generation, p.world.resource().generation);

  const int writes = p.world.status_writes();
  for (int i = 0; i < 100; ++i) {
    p.world.troubles = {{"Trouble" + std::to_string(i), "Reason", "a condition that comes and goes"}};
    p.round();
  }
  EXPECT_NEAR(p.world.status_writes() - writes, 10, 1);
}

TEST(UrgentStatus, DoesNotWaitForTheBackOffOfAFailedRound) {
  Patient p(1, 1);
  ASSERT_TRUE(p.settle());
  p.world.wait(10s);
  ++p.world.resource().generation;
  p.round();
  p.world.faults.drop_every = 1;
  p.world.resource().spec.replicas_per_primary = 2;
  ++p.world.resource().generation;
  const Outcome outcome = p.round();
  ASSERT_TRUE(outcome.failed);
  ASSERT_TRUE(outcome.again);
  EXPECT_LE(*outcome.again, 1s);

  WorkQueue queue;
  queue.failed({"n", "a"}, Instant(), Instant(50ms));
  EXPECT_EQ(queue.next_time(), Instant(50ms));
}

TEST(Deleted, AClusterOfTheSameNameInheritsNothing) {
  Patient p(1, 0);
  ASSERT_TRUE(p.settle());
  p.world.resource().uid = "uid-2";
  p.round();
  EXPECT_EQ(p.world.terms_told, 2);
}

TEST(Deleted, AnOperatorThatStandsByDropsItToo) {
  Patient p(1, 0);
  p.world.depose(FencingTerm{2});
  const Outcome outcome = p.reconciler.reconcile({"default", "gone"}, {});
  EXPECT_FALSE(outcome.failed);
  EXPECT_FALSE(outcome.again);
}

TEST(WorkQueue, AnObjectThatWakesItselfIsSlowedDown) {
  WorkQueue queue;
  const ObjectKey key{"n", "a"};
  queue.add(key, Instant());
  int rounds = 0;
  for (Instant now; now < Instant(10s); now += 1ms) {
    if (!queue.take(now)) continue;
    ++rounds;
    queue.add(key, now);
    queue.done(key, now + 5s, now);
  }
  EXPECT_NEAR(rounds, WorkQueue::kBurst + 100, 1);
}

TEST(OperatorLog, HasEachEventOnce) {
  const LogFile file;
  Patient p(1, 1);
  ASSERT_TRUE(p.settle());
  p.world.faults.observe_fails = true;
  for (int i = 0; i < 3; ++i) log_outcome({"default", "c"}, p.round());
  const auto lines = file.lines();
  ASSERT_EQ(lines.size(), p.world.events().size());
  for (size_t i = 0; i < lines.size(); ++i) {
    const Event& event = p.world.events()[i];
    EXPECT_THAT(lines[i], EndsWith(" default/c: " + event.reason + ": " + event.message));
  }
}

TEST(OperatorLog, WritesNoControlCharacter) {
  const LogFile file;
  log_event({"n", "a"}, {.reason = "Refused", .message = "one\ntwo\x1b[2J \xc2\x9b \xff \xc2\xb5s"});
  log_outcome({"n", "a"}, {.failed = true, .error = "one\rtwo"});
  EXPECT_THAT(file.lines(), ElementsAre(EndsWith("n/a: Refused: one\\x0atwo\\x1b[2J \\xc2\\x9b \\xff \xc2\xb5s"),
                                        EndsWith("n/a: one\\x0dtwo")));
}

}  // namespace
}  // namespace guccho::ops::patience_test
