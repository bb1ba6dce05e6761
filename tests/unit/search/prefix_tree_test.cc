// The tree finds the same owners as a look at each prefix would.
#include "node/indexer/prefix_tree.h"

#include <gtest/gtest.h>

#include "node/base/random.h"

namespace guccho::indexer::prefix_tree_test {
namespace {

TEST(PrefixTree, GivesEachOwnerOfAKeyOnce) {
  Rng rng(1);
  const auto random_text = [&rng] {
    std::string text(rng.below(6), 'a');
    for (char& byte : text) byte = std::string_view("ab\0", 3)[rng.below(3)];
    return text;
  };
  PrefixTree<size_t> tree;
  std::vector<std::vector<std::string>> prefixes(60);
  for (size_t owner = 0; owner < prefixes.size(); ++owner) {
    prefixes[owner] = {random_text(), random_text() + random_text()};
    tree.add(prefixes[owner], owner);
  }
  for (int round = 0; round < 2000; ++round) {
    const std::string key = random_text() + random_text();
    std::vector<size_t> wanted;
    for (size_t owner = 0; owner < prefixes.size(); ++owner) {
      if (key.starts_with(prefixes[owner][0]) || key.starts_with(prefixes[owner][1])) wanted.push_back(owner);
    }
    std::vector<size_t> found;
    tree.for_each_owner(key, [&found](size_t owner) { found.push_back(owner); });
    std::ranges::sort(found);
    ASSERT_EQ(found, wanted);
  }
}

}  // namespace
}  // namespace guccho::indexer::prefix_tree_test
