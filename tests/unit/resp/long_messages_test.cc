// Requests and replies that are passed over, and buffers that hold long ones.
#include <gtest/gtest.h>

#include <string>

#include "node/resp/buffer.h"
#include "node/resp/parser.h"
#include "node/resp/reply_framer.h"

namespace guccho::resp::long_messages_test {
namespace {

// With line ends and type bytes inside, so that a reader that loses its place would take them for RESP.
const std::string kTricky = "$20\r\n*1\r\n$4\r\nPING\r\n+OK\r\n!\r\n";

TEST(SkippedRequest, EndsAtItsEndWhereverItIsCut) {
  const std::string request = "*4\r\n$3\r\nSET\r\n" + kTricky + "$0\r\n\r\n" + kTricky;
  const std::string stream = request + "*1\r\n$4\r\nECHO\r\n";
  for (size_t first = 5; first < request.size(); ++first) {
    for (size_t piece = 1; piece < 40; ++piece) {
      CommandParser parser;
      std::string buffer = stream.substr(0, first);
      ASSERT_EQ(parser.next(buffer, {}), ParseStatus::kNeedMore);
      size_t read = first;
      for (ParseStatus status = ParseStatus::kNeedMore; status != ParseStatus::kCommand; read += piece) {
        status = parser.skip(buffer, {});
        ASSERT_NE(status, ParseStatus::kError);
        ASSERT_TRUE(status == ParseStatus::kCommand || read < request.size());
        buffer = buffer.substr(parser.consumed()) + stream.substr(std::min(read, stream.size()), piece);
      }
      buffer += stream.substr(std::min(read, stream.size()));
      ASSERT_EQ(parser.next(buffer, {}), ParseStatus::kCommand);
      ASSERT_EQ(parser.args()[0], "ECHO");
    }
  }
}

TEST(DroppedReply, EndsAtItsEndWhereverItIsCut) {
  const std::string reply = "*3\r\n" + kTricky + "*2\r\n:12345\r\n" + kTricky + "+last\r\n";
  const std::string stream = reply + ":7\r\n";
  for (size_t piece = 1; piece < reply.size(); ++piece) {
    ReplyFramer framer;
    std::string buffer;
    size_t read = 0;
    for (FrameStatus status = FrameStatus::kNeedMore; status != FrameStatus::kReply; read += piece) {
      ASSERT_LT(read, reply.size());
      buffer += stream.substr(read, piece);
      status = framer.next(buffer);
      ASSERT_NE(status, FrameStatus::kError);
      buffer.erase(0, status == FrameStatus::kReply ? framer.size() : framer.drop(buffer.size()));
    }
    EXPECT_EQ(buffer + stream.substr(std::min(read, stream.size())), ":7\r\n") << piece;
  }
}

TEST(LongBuffer, StaysNearItsContent) {
  Buffer buffer;
  const std::string part(100'000, 'x');
  for (int i = 0; i < 200; ++i) buffer.append(part);
  EXPECT_LE(buffer.capacity(), buffer.size() + buffer.size() / 8);
  buffer.append("end");
  buffer.consume(buffer.size() - 4);
  buffer.fit();
  EXPECT_EQ(buffer.view(), "xend");
  EXPECT_LE(buffer.capacity(), 1024U);
}

TEST(LongBuffer, PouringHarmsNoByteBesideTheSource) {
  std::string source(5'000'000, 'x');
  Buffer buffer;
  buffer.pour(std::string_view(source).substr(5000, source.size() - 10'000));
  EXPECT_EQ(buffer.size(), source.size() - 10'000);
  EXPECT_EQ(buffer.view().find_first_not_of('x'), std::string_view::npos);
  EXPECT_EQ(source.substr(0, 5000) + source.substr(source.size() - 5000), std::string(10'000, 'x'));
}

}  // namespace
}  // namespace guccho::resp::long_messages_test
