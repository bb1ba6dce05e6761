// When a router gives a shard up.
#include "node/runtime/router/links/outages.h"

#include <gtest/gtest.h>

namespace guccho::runtime {
namespace {

class OutagesTest : public testing::Test {
 protected:
  OutagesTest() {
    auto slots = std::make_shared<cluster::SlotTable>();
    slots->owner.fill(1);
    slots->assigned = kSlotCount;
    view_.slots = slots;
    view_.cluster_ok = true;
    view_.nodes.resize(2);
    view_.nodes[1].id = *NodeId::parse(std::string(40, 'b'));
    view_.nodes[1].slot_count = kSlotCount;
    link(true, 0);
  }

  static Instant at(int millis) { return Instant() + Millis(millis); }
  void link(bool is_up, int millis) {
    view_.nodes[1].link_up = is_up;
    ++view_.version;
    outages_.observe(view_, at(millis));
  }
  void refuse(std::string_view reply, int millis) {
    outages_.note_refusal(view_.nodes[1].id, fault_of(std::string(reply) + "\r\n"), at(millis));
  }
  bool is_given_up(int millis) const { return outages_.has_lasted(view_, Slot(7), Millis(1500), at(millis)); }

 private:
  cluster::View view_;
  Outages outages_;
};

TEST_F(OutagesTest, AnAbsenceCountsFromItsStartAndEndsWithIt) {
  link(false, 1000);
  link(false, 2000);
  EXPECT_FALSE(is_given_up(2499));
  EXPECT_TRUE(is_given_up(2500));
  link(true, 3000);
  link(false, 3100);
  EXPECT_FALSE(is_given_up(4000));
}

TEST_F(OutagesTest, RefusalsCountWhileTheyGoOn) {
  for (const int millis : {0, 800, 1600}) refuse("-LOADING", millis);
  EXPECT_TRUE(is_given_up(1600));
  EXPECT_FALSE(is_given_up(2700));
  refuse("-CLUSTERDOWN", 2700);
  EXPECT_FALSE(is_given_up(2700));
}

TEST_F(OutagesTest, ALockedOrMovedSlotIsNoOutage) {
  for (const int millis : {0, 800, 1600}) {
    refuse("-TRYAGAIN", millis);
    refuse("-MOVED 7 a:1", millis);
  }
  EXPECT_FALSE(is_given_up(1600));
}

}  // namespace
}  // namespace guccho::runtime
