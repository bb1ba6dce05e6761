// The parts of the node's shared state, each alone.
#include <gtest/gtest.h>

#include "node/runtime/worker/node_state.h"

namespace guccho::runtime {
namespace {

using Phase = ShutdownState::Phase;

UnixMillis at(int64_t millis) {
  return UnixMillis(Millis(millis));
}

TEST(Pauses, TwoPausesHaveTheLaterEndAndTheStricterKind) {
  Pauses pauses;
  pauses.pause_by_command(at(0), at(100), true);
  pauses.pause_by_command(at(10), at(200), false);
  EXPECT_TRUE(pauses.holds(at(199), false));
  EXPECT_FALSE(pauses.holds(at(200), true));
  pauses.pause_by_command(at(300), at(400), false);
  EXPECT_FALSE(pauses.holds(at(350), false));
  EXPECT_EQ(pauses.measure(at(350)).millis_left, 50);
}

TEST(Pauses, UnpauseEndsNeitherAFailoverNorAShutdown) {
  Pauses pauses;
  pauses.pause_for_failover(monotonic_now() + std::chrono::hours(1));
  pauses.unpause_by_command();
  EXPECT_TRUE(pauses.holds(at(50), true));
  EXPECT_TRUE(pauses.holds(wall_now() + std::chrono::hours(2), true)) << "the wall clock has jumped";
  EXPECT_FALSE(pauses.is_by_command(at(50)));
  pauses.pause_for_failover(monotonic_now());
  EXPECT_FALSE(pauses.holds(at(50), true));
  pauses.pause_for_shutdown(true);
  EXPECT_TRUE(pauses.holds(at(500), true));
  EXPECT_FALSE(pauses.holds(at(500), false));
}

TEST(Fence, OneThreadRaisesItAndOnlyTheNewestConfirmationLowersIt) {
  Fence fence;
  const Instant due(Millis(5000));
  EXPECT_FALSE(fence.overdue(due));
  fence.control_sleeps_until(due);
  EXPECT_FALSE(fence.overdue(due + Millis(100)));
  const cluster::WasAbsent first = fence.overdue(due + Millis(900)).value();
  EXPECT_EQ(first.duration, Millis(900));
  EXPECT_TRUE(fence.raise(first));
  EXPECT_FALSE(fence.raise(fence.overdue(due + Millis(950)).value()));

  fence.control_sleeps_until(due + Millis(1000));
  const cluster::WasAbsent second = fence.overdue(due + Millis(3000)).value();
  EXPECT_TRUE(fence.raise(second));
  fence.confirm(first.number);
  EXPECT_TRUE(fence.is_up());
  fence.confirm(second.number);
  EXPECT_FALSE(fence.is_up());
}

TEST(ShutdownState, OnlyAShutdownThatIsBeingPreparedCanBeAborted) {
  ShutdownState state;
  EXPECT_FALSE(state.abort());
  state.request(ShutdownState::kForce);
  state.begin_preparing();
  state.send_clients_away();
  EXPECT_TRUE(state.sends_clients_away());
  EXPECT_TRUE(state.abort());
  EXPECT_FALSE(state.is_requested() || state.sends_clients_away() || state.has(ShutdownState::kForce));
  EXPECT_FALSE(state.begin_closing());

  state.request();
  state.begin_preparing();
  EXPECT_TRUE(state.begin_closing());
  EXPECT_FALSE(state.abort());
  EXPECT_EQ(state.phase(), Phase::kClosing);
}

TEST(ShutdownState, ARequestJustAfterAnAbortIsKept) {
  ShutdownState state;
  state.request();
  state.begin_preparing();
  state.abort();
  state.request(ShutdownState::kNoSave);
  EXPECT_FALSE(state.begin_closing());
  EXPECT_EQ(state.phase(), Phase::kRequested);
  EXPECT_TRUE(state.has(ShutdownState::kNoSave));
}

TEST(ShutdownState, ALaterRequestCutsTheWaitShortAndReplacesTheOptions) {
  ShutdownState state;
  state.request(ShutdownState::kSave | ShutdownState::kNoHandOver, ShutdownState::kOptions);
  state.begin_preparing();
  EXPECT_TRUE(state.may_wait());
  state.request(ShutdownState::kNoSave | ShutdownState::kNoWait, ShutdownState::kOptions);
  EXPECT_FALSE(state.may_wait() || state.has(ShutdownState::kSave));
  EXPECT_TRUE(state.has(ShutdownState::kNoHandOver));
}

TEST(ShutdownState, ASignalDuringARefusedShutdownGetsItsOwnAttempt) {
  ShutdownState state;
  state.request(ShutdownState::kSafe);
  state.begin_preparing();
  state.request();
  state.give_up(true);
  EXPECT_TRUE(state.begin_preparing());
  EXPECT_FALSE(state.has(ShutdownState::kSafe));
  state.give_up(true);
  EXPECT_FALSE(state.is_requested());
}

TEST(ShutdownState, TheEndNeverGoesBack) {
  ShutdownState state;
  state.end(Phase::kStopping);
  state.end(Phase::kEnding);
  state.request();
  EXPECT_TRUE(state.is_stopping() && state.is_ending());
}

TEST(ClientCount, RoutersGetPlacesOfTheirOwnWhereDescriptorsAreLeft) {
  ClientCount count;
  EXPECT_TRUE(count.client_joined(1));
  EXPECT_FALSE(count.client_joined(1));
  EXPECT_FALSE(count.count_as_router(1, 130));
  EXPECT_TRUE(count.count_as_router(1, 131));
  EXPECT_TRUE(count.client_joined(1));
  EXPECT_FALSE(count.count_as_router(1, 1000));
}

TEST(UserRegistry, AReaderKeepsTheUsersThatItTook) {
  config::Config config;
  UserRegistry registry(default_users(config));
  const auto before = registry.current();
  config.requirepass = "secret";
  registry.replace(default_users(config));
  EXPECT_TRUE(registry.password_required());
  EXPECT_FALSE(before->password_required());
}

TEST(LatencyLog, AResetForgetsTheNamedEvents) {
  LatencyLog latency;
  latency.note("command", at(1000), Micros(5000));
  latency.note("expire-cycle", at(1000), Micros(7000));
  const std::string_view names[] = {"command"};
  EXPECT_EQ(latency.reset(names), 1U);
  EXPECT_EQ(latency.events().size(), 1U);
  EXPECT_TRUE(latency.events().contains("expire-cycle"));
}

TEST(Routes, AReplicaThatTakesSlotsCountsAsAFailover) {
  Routes routes;
  const auto publish = [&](bool is_primary, uint16_t slots) {
    const auto view = std::make_shared<cluster::View>();
    view->nodes.emplace_back().slot_count = slots;
    routes.publish(view, std::make_shared<const routing::RouteTable>(routing::RouteTable{.is_primary = is_primary}));
  };
  publish(false, 0);
  publish(true, 0);
  publish(false, 0);
  publish(true, 5);
  publish(true, 6);
  EXPECT_EQ(routes.failovers(), 1U);
  EXPECT_EQ(routes.version(), 5U);
}

}  // namespace
}  // namespace guccho::runtime
