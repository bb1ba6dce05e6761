// Taking replies apart.
#include "node/resp/reply_reader.h"

#include <gtest/gtest.h>

namespace guccho::resp {
namespace {

TEST(ReplyReader, TextsAndIntegers) {
  EXPECT_EQ(text_of("$4\r\na\r\nb\r\n"), "a\r\nb");
  EXPECT_EQ(text_of("=6\r\ntxt:ab\r\n"), "ab");
  EXPECT_EQ(text_of("-ERR no\r\n"), "ERR no");
  EXPECT_EQ(integer_of(":-12\r\n"), -12);
}

TEST(ReplyReader, EachElementIsAWholeReply) {
  Elements elements("*4\r\n$-1\r\n*2\r\n:1\r\n%1\r\n+a\r\n_\r\n$2\r\n\r\n\r\n:7\r\n");
  for (const char* expected : {"$-1\r\n", "*2\r\n:1\r\n%1\r\n+a\r\n_\r\n", "$2\r\n\r\n\r\n", ":7\r\n", ""}) {
    EXPECT_EQ(elements.next(), expected);
  }
}

TEST(ReplyReader, AnotherTypeReadsAsEmpty) {
  for (const char* reply : {"", "$-1\r\n", "*-1\r\n", "_\r\n"}) {
    EXPECT_EQ(text_of(reply), "") << reply;
    EXPECT_EQ(integer_of(reply), 0) << reply;
    EXPECT_EQ(Elements(reply).left(), 0U) << reply;
  }
}

}  // namespace
}  // namespace guccho::resp
