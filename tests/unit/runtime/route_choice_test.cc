// The way that a command of the router port takes, in a cluster of two primaries.
#include <gtest/gtest.h>

#include "node/base/random.h"
#include "node/runtime/router/choice.h"

namespace guccho::runtime {
namespace {

using ChoiceKind = RouteChoice::Kind;

constexpr Slot kOwnSlot{0};
constexpr Slot kOtherSlot{kSlotCount - 1};

struct StatedFacts final : RouteFacts {
  Scripts of_scripts;
  bool is_script_known = true;
  bool is_in_lane = false;
  bool wrote_elsewhere = false;

  Scripts scripts() const override { return of_scripts; }
  bool knows_script(std::string_view /*sha*/) const override { return is_script_known; }
  bool has_busy_script() const override { return false; }
  bool knows_receivers(std::string_view /*channel*/) const override { return true; }
  bool needs_relay() const override { return false; }
  bool knows_ports() const override { return false; }
  bool has_lane(Slot /*slot*/) const override { return is_in_lane; }
  bool has_written_elsewhere() const override { return wrote_elsewhere; }
  bool names_client_of_other_node() const override { return false; }
  bool sets_shared_directive() const override { return true; }
  bool asks_only_for_functions() const override { return false; }
};

RouteTable routes_of_two_primaries() {
  auto view = std::make_shared<cluster::View>();
  auto slots = std::make_shared<cluster::SlotTable>();
  for (uint16_t slot = 0; slot < kSlotCount; ++slot) slots->owner[slot] = slot < kSlotCount / 2 ? 0 : 1;
  view->nodes.resize(2);
  for (size_t i = 0; i < view->nodes.size(); ++i) {
    view->nodes[i].id = Rng(i + 1).node_id();
    view->nodes[i].flags = i == 0 ? bus::kFlagMyself | bus::kFlagPrimary : bus::kFlagPrimary;
    view->nodes[i].slot_count = kSlotCount / 2;
  }
  view->slots = slots;
  view->cluster_ok = true;
  return routing::make_routes(view, nullptr);
}

class RouteChoiceTest : public testing::Test {
 protected:
  RouteChoice choose(const std::vector<std::string_view>& args, Target target = {}) const {
    return choose_route({.client = client,
                         .spec = *commands::resolve(args),
                         .args = args,
                         .routes = routes,
                         .facts = facts,
                         .may_span = may_span,
                         .is_queued = is_queued,
                         .has_outstanding = has_outstanding},
                        std::move(target));
  }

  const Target here{.slot = kOwnSlot};
  const Target away{.slot = kOtherSlot, .elsewhere = true};
  const Target at_both{.slot = kOwnSlot,
                       .reach = commands::Reach::kKeys,
                       .nowhere_whole = true,
                       .spans_primaries = true,
                       .refusal = Refusal::other("CROSSSLOT")};
  const RouteTable routes = routes_of_two_primaries();
  commands::Session client;
  StatedFacts facts;
  bool may_span = true;
  bool is_queued = false;
  bool has_outstanding = false;
};

TEST_F(RouteChoiceTest, ACommandOfOneSlotRunsHereOrTakesItsLane) {
  EXPECT_EQ(choose({"GET", "k"}, here).kind, ChoiceKind::kHere);
  EXPECT_EQ(choose({"GET", "k"}, away).kind, ChoiceKind::kLane);
  facts.is_in_lane = true;
  EXPECT_EQ(choose({"GET", "k"}, here).kind, ChoiceKind::kLane);
}

TEST_F(RouteChoiceTest, KeysOfTwoPrimariesMakeAJobOfTheirKind) {
  EXPECT_EQ(choose({"MGET", "a", "b"}, at_both).job, JobKind::kEachKey);
  EXPECT_EQ(choose({"RENAME", "a", "b"}, at_both).job, JobKind::kAcross);
  EXPECT_EQ(choose({"BLPOP", "a", "b", "0"}, at_both).job, JobKind::kBlockingAcross);
  EXPECT_EQ(choose({"WATCH", "a", "b"}, at_both).job, JobKind::kWatch);
}

TEST_F(RouteChoiceTest, WithoutLocksOnlyCommandsOnEachKeyPass) {
  may_span = false;
  EXPECT_EQ(choose({"RENAME", "a", "b"}, at_both).kind, ChoiceKind::kRefused);
  EXPECT_EQ(choose({"MGET", "a", "b"}, at_both).job, JobKind::kEachKey);
  is_queued = true;
  EXPECT_EQ(choose({"MGET", "a", "b"}, at_both).kind, ChoiceKind::kRefused);
}

TEST_F(RouteChoiceTest, ACommandThatMayUseAnyKeyWaitsForEarlierOnes) {
  has_outstanding = true;
  EXPECT_EQ(choose({"GET", "k"}, away).kind, ChoiceKind::kLane);
  EXPECT_EQ(choose({"RENAME", "a", "b"}, at_both).kind, ChoiceKind::kLater);
  EXPECT_EQ(choose({"EVAL", "return 1", "1", "k"}, away).kind, ChoiceKind::kLane);
  facts.of_scripts.may_span = true;
  EXPECT_EQ(choose({"EVAL", "return 1", "1", "k"}, away).kind, ChoiceKind::kLater);
}

TEST_F(RouteChoiceTest, AScriptIsFetchedFirstAndMayBeginWithLocks) {
  facts.is_script_known = false;
  const RouteChoice fetch = choose({"EVALSHA", "abc", "1", "k"}, here);
  EXPECT_EQ(fetch.kind, ChoiceKind::kPrepared);
  EXPECT_EQ(fetch.job, JobKind::kFetchScript);
  facts.is_script_known = facts.of_scripts.begin_with_locks = true;
  EXPECT_EQ(choose({"EVALSHA", "abc", "1", "k"}, here).job, JobKind::kAcross);
}

TEST_F(RouteChoiceTest, ATransactionQueuesKeysButNoOrderToAllNodes) {
  is_queued = true;
  EXPECT_EQ(choose({"SET", "k", "v"}, here).kind, ChoiceKind::kQueuedHere);
  EXPECT_EQ(choose({"SET", "k", "v"}, away).kind, ChoiceKind::kQueuedAway);
  EXPECT_EQ(choose({"ACL", "SETUSER", "u"}).kind, ChoiceKind::kRefused);
}

TEST_F(RouteChoiceTest, TheSentinelPortFindsThePortsFirst) {
  client.port_role = PortRole::kSentinel;
  EXPECT_EQ(choose({"PING"}).job, JobKind::kFindPorts);
}

}  // namespace
}  // namespace guccho::runtime
