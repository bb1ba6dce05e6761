// The choice of voters, and how the list follows it. The simulator checks the changes under faults.
#include <gtest/gtest.h>

#include <algorithm>

#include "node/cluster/persisted.h"
#include "node/cluster/voters/voter_choice.h"
#include "tests/unit/cluster/fabric.h"

namespace guccho::cluster {
namespace {

// Each letter is a nominee in that zone, and the first `away` ones are away. Returns the zones of the voters.
std::string seats_for(std::string_view zones, size_t away = 0) {
  Rng rng(1);
  std::vector<Nominee> nominees;
  nominees.reserve(zones.size());
  for (size_t i = 0; i < zones.size(); ++i)
    nominees.push_back({rng.node_id(), zones.substr(i, 1), "", false, i < away});
  std::string seats;
  for (const NodeId& id : choose_voters(nominees).voters) seats += std::ranges::find(nominees, id, &Nominee::id)->zone;
  std::ranges::sort(seats);
  return seats;
}

TEST(VoterChoice, IsTheLongestOddListWithLessThanHalfInEachZone) {
  EXPECT_EQ(seats_for("ab"), "");
  EXPECT_EQ(seats_for("aabc"), "abc");
  EXPECT_EQ(seats_for("aaaaaabbc"), "aabbc");
  EXPECT_EQ(seats_for("aaaaaaaaabbbbbbbbccccccc"), "aaaaabbbbbccccc");
  EXPECT_EQ(seats_for("aaabbb").size(), 5U);
}

TEST(VoterChoice, AZoneKeepsItsSeatsDuringAnOutage) {
  EXPECT_EQ(seats_for("aaaaabbbbbbbbccccccc", 5), "aaaaabbbbbccccc");
  EXPECT_EQ(seats_for("aabbcc", 1), "abbcc");
}

class ChosenVoters : public testing::Test {
 public:
  void form(size_t primaries, std::string_view zones) {
    ASSERT_TRUE(f.form(primaries, zones.size() / primaries - 1));
    for (size_t i = 0; i < zones.size(); ++i) {
      f.peers[i].config.announce.zone = zones.substr(i, 1);
      f.step(i, ConfigChanged{f.peers[i].config});
    }
    f.run(Millis(6000));
  }
  bool votes(size_t node) const { return std::ranges::count(f.view(0).electorate.voters.voters, f.id(node)) != 0; }

  Fabric f;
};

TEST_F(ChosenVoters, TwoZonesChangeNothing) {
  form(3, "aabbba");
  EXPECT_EQ(f.view(0).electorate.voters.version, 0U);
}

TEST_F(ChosenVoters, ManyPrimariesChooseVotersInOneZoneToo) {
  form(33, std::string(33, 'a'));
  EXPECT_EQ(f.view(0).electorate.rule(), "chosen");
  EXPECT_EQ(f.view(0).electorate.voters.voters.size(), 15U);
}

TEST_F(ChosenVoters, TheLevelFallsAlsoWhenTheVotersStayTheSame) {
  form(1, "abc");
  ASSERT_EQ(f.view(0).electorate.rule(), "chosen");
  f.peers[2].config.classic_voters = true;
  f.step(2, ConfigChanged{f.peers[2].config});
  EXPECT_TRUE(f.run_until([&] { return f.view(0).electorate.rule() == "all"; }));
}

TEST_F(ChosenVoters, ThePrimariesServeWithoutAnyReplica) {
  form(3, "aabbcc");
  ASSERT_EQ(f.view(0).electorate.rule(), "chosen");
  for (const size_t replica : {3U, 4U, 5U}) f.kill(replica);
  EXPECT_FALSE(f.run_until([&] { return !f.view(0).cluster_ok; }, Millis(30'000)));
}

TEST_F(ChosenVoters, AVoterThatStaysAwayIsReplaced) {
  form(3, "abcbca");
  const size_t spare = !votes(3) ? 3 : !votes(4) ? 4 : 5;
  f.kill(spare == 3 ? 4 : 3);
  f.run(Millis(5000));
  EXPECT_FALSE(votes(spare));
  f.run(Millis(10'000));
  EXPECT_TRUE(votes(spare));
  EXPECT_EQ(f.view(0).electorate.voters.voters.size(), 5U);
}

TEST_F(ChosenVoters, TheListOutlivesARestartWithoutZones) {
  form(3, "aaabbc");
  const bus::VoterList before = f.view(0).electorate.voters;
  for (size_t i = 0; i < f.peers.size(); ++i) f.kill(i);
  for (size_t i = 0; i < f.peers.size(); ++i) {
    if (i >= 4) f.peers[i].config.announce.zone.clear();
    f.start(i, DatasetLoaded::Outcome::kComplete);
  }
  f.run(Millis(30'000));
  EXPECT_EQ(f.view(0).electorate.voters, before);
}

TEST_F(ChosenVoters, MorePrimariesThanAListHoldsGoThereAndBack) {
  form(33, "abcabcabcabcabcabcabcabcabcabcabc");
  EXPECT_EQ(f.view(0).electorate.voters.voters.size(), kMaxChosenVoters);
  f.peers[7].redis = true;
  EXPECT_TRUE(f.run_until([&] { return f.view(0).electorate.primaries; }));
}

TEST(JointList, IsReadWithAndWithoutItsPrefix) {
  const NodeId id = Rng(1).node_id();
  OwnState own;
  own.shard_id = id;
  std::string prefixed = print_own_file(own);
  prefixed += "forgot 1\noptional-joint-voters 2 " + id.str() + " joint " + id.str() + "\n";
  prefixed += "optional-joint-optional-chosen 1 0\n";
  own.electorate.list = {.version = 2, .founder = id, .voters = {id}, .chosen = true, .joint = true};
  for (const std::string& text : {print_own_file(own), prefixed}) {
    const auto read = parse_own_file(text);
    ASSERT_TRUE(read) << text;
    EXPECT_EQ(read->electorate.list, own.electorate.list);
    EXPECT_FALSE(read->electorate.unsure || read->forgot);
  }
}

}  // namespace
}  // namespace guccho::cluster
