// Whom the bus hears in plain text, and how a node dials.
#include <gtest/gtest.h>

#include "node/base/random.h"
#include "node/guard/dialler.h"
#include "node/guard/standing.h"

namespace guccho::guard {
namespace {

void copy_shared(const settings::Table& from, settings::Table& to) {
  from.for_each_after(0, [&](settings::Sequence /*sequence*/, const settings::Setting& setting) {
    if (setting.is_shared()) to.merge(setting);
    return true;
  });
}

TEST(BusGuard, OnlyAdmittedMembersAndThoseOfTheLastReleaseNeedNoProof) {
  for (const Sender sender : {Sender::kOtherServer, Sender::kLastRelease, Sender::kCanProve}) {
    EXPECT_FALSE(is_heard({sender, false, Standing::kNone}));
    EXPECT_FALSE(is_heard({sender, false, Standing::kAdmitted}));
    EXPECT_FALSE(is_heard({sender, true, Standing::kProven}));
    EXPECT_TRUE(is_heard({sender, true, Standing::kAdmitted}));
    EXPECT_EQ(is_heard({sender, true, Standing::kNone}), sender == Sender::kLastRelease);
    EXPECT_TRUE(is_heard({sender, false, Standing::kProven, true}));
  }
}

TEST(BusGuard, ALatePasswordUndoesNoProofButAnOrderDoes) {
  const NodeId member = Rng(1).node_id();
  settings::Table early;
  settings::Table late;
  settings::Table joined;
  set_standing(early, member, Standing::kProven);
  set_guarded(late, true, {&member, 1});
  EXPECT_EQ(standing_of(late, member), Standing::kAdmitted);
  copy_shared(late, early);
  EXPECT_EQ(standing_of(early, member), Standing::kProven);
  set_standing(joined, member, Standing::kAdmitted);
  copy_shared(joined, early);
  EXPECT_EQ(standing_of(early, member), Standing::kAdmitted);
  set_standing(early, member, Standing::kProven);
  copy_shared(early, joined);
  EXPECT_EQ(standing_of(joined, member), Standing::kProven);
}

TEST(BusGuard, MembersAreAdmittedOnlyWhenThePasswordComes) {
  const NodeId member = Rng(1).node_id();
  settings::Table table;
  set_guarded(table, true, {});
  forget_cluster(table);
  set_guarded(table, true, {&member, 1});
  set_guarded(table, false, {&member, 1});
  EXPECT_EQ(standing_of(table, member), Standing::kNone);
  set_guarded(table, true, {&member, 1});
  EXPECT_EQ(standing_of(table, member), Standing::kAdmitted);
}

TEST(BusGuard, ADiallerTriesEachKeyAndNeverSpeaksPlainTextToAProvenMember) {
  const Address address{"192.0.2.1", 16379};
  const Instant now;
  Dialler dialler;
  EXPECT_EQ(dialler.choose_key(address, false, now), std::nullopt);
  dialler.want_proof(address, now);
  EXPECT_EQ(dialler.choose_key(address, false, now), 0);
  EXPECT_TRUE(dialler.note_refused_key(address, 2, now));
  EXPECT_EQ(dialler.choose_key(address, false, now), 1);
  EXPECT_FALSE(dialler.note_refused_key(address, 2, now));
  EXPECT_EQ(dialler.choose_key(address, false, now), std::nullopt);
  EXPECT_EQ(dialler.choose_key(address, true, now), 0);
  EXPECT_TRUE(dialler.has_given_up(address, now));
  EXPECT_FALSE(dialler.has_given_up(address, now + Dialler::kMemory));
  dialler.note_order(address, now + Millis(10));
  EXPECT_EQ(dialler.choose_key(address, true, now), std::nullopt);
  EXPECT_EQ(dialler.choose_key(address, true, now + Millis(10)), 0);
}

}  // namespace
}  // namespace guccho::guard
