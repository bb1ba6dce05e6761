// Which commands of a pipeline leave together.
#include "node/runtime/router/forwarding/waves.h"

#include <gtest/gtest.h>

#include <cctype>
#include <string>
#include <vector>

namespace guccho::runtime {
namespace waves_test {

// A letter is an owner, and a capital one a write. '!' has met an obstacle, and '$' is a script at owner a.
class Commands {
 public:
  explicit Commands(std::string_view letters, uint32_t bytes = 50) {
    for (const char letter : letters) {
      const bool is_letter = std::isalpha(letter) != 0;
      all_.push_back({.owner = static_cast<cluster::NodeIndex>(is_letter ? std::tolower(letter) - 'a' : 0),
                      .writes = std::islower(letter) == 0,
                      .is_simple = letter != '$',
                      .is_alone = letter == '!',
                      .bytes = bytes});
    }
    for (Upcoming& command : all_) pointers_.push_back(&command);
  }
  UpcomingCommands all() const { return pointers_; }

 private:
  std::vector<Upcoming> all_;
  std::vector<Upcoming*> pointers_;
};

TEST(Waves, CommandsOfOneOwnerFollowEachOther) {
  EXPECT_EQ(next_wave(Commands("BbBbC").all()), (Wave{Wave::Kind::kChain, 4}));
  EXPECT_EQ(next_wave(Commands("A$a!A").all()), (Wave{Wave::Kind::kChain, 3}));
  EXPECT_EQ(next_wave(Commands("bbC").all()), (Wave{Wave::Kind::kChain, 2}));
  EXPECT_EQ(next_wave(Commands("!A").all()), (Wave{Wave::Kind::kAlone, 1}));
}

TEST(Waves, ReadsAskSeveralOwnersUpToTheNextWrite) {
  EXPECT_EQ(next_wave(Commands("bcabBc").all()), (Wave{Wave::Kind::kReads, 4}));
  EXPECT_EQ(next_wave(Commands("Bcab").all()), (Wave{Wave::Kind::kChain, 1}));
}

TEST(Waves, ACommitPaysOnlyForManyShortWaves) {
  const auto size_of_commit = [](const Commands& commands, size_t busy = 1) {
    const CommitChoice choice = choose_commit(commands.all(), busy);
    return choice.pays ? choice.size : 0;
  };
  EXPECT_EQ(size_of_commit(Commands("ABCABCABC")), 9U);
  EXPECT_EQ(size_of_commit(Commands("ABCABCABC$BC")), 9U);
  EXPECT_EQ(size_of_commit(Commands("ABCABCABAbcabcabcabc")), 9U);
  EXPECT_EQ(size_of_commit(Commands("AAABBBCCC")), 0U);
  EXPECT_EQ(size_of_commit(Commands("abcabcabc")), 0U);
  EXPECT_EQ(size_of_commit(Commands("ABCABCABC"), 2), 0U);
  EXPECT_EQ(size_of_commit(Commands("ABCABCABCABCABCABC"), 2), 18U);
  EXPECT_EQ(size_of_commit(Commands("ABCABCABC", 10'000)), 0U);
}

}  // namespace waves_test
}  // namespace guccho::runtime
