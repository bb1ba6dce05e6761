// The copy of a request's words.
#include "node/base/owned_words.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <string>
#include <vector>

namespace guccho {
namespace {

TEST(OwnedWords, OutlivesItsSourceAndItsOriginal) {
  const std::vector<std::string> texts{"SET", "", std::string("a\0b", 3), std::string(5000, 'v')};
  OwnedWords copy;
  EXPECT_EQ(copy.size(), 0);
  {
    const std::vector<std::string> source(texts.begin(), texts.end());
    const OwnedWords original(std::vector<std::string_view>(source.begin(), source.end()));
    copy = original;
  }
  const std::span<const std::string_view> views = copy;
  const OwnedWords moved = std::move(copy);
  EXPECT_TRUE(std::ranges::equal(views, texts));
  EXPECT_EQ(moved[2], texts[2]);
  EXPECT_EQ(moved.bytes(), 5006);
}

}  // namespace
}  // namespace guccho
