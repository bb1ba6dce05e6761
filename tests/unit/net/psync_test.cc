// The answers to PSYNC, and snapshots that arrive in any pieces.
#include "node/net/psync.h"

#include <gtest/gtest.h>

namespace guccho::net {
namespace {

// Returns the snapshot, and the input that was not consumed.
std::pair<std::string, std::string> unframe(std::string_view header, std::string_view stream, size_t step) {
  SnapshotFrame frame = SnapshotFrame::of_header(header).value();
  std::string snapshot;
  std::string input;
  while (!stream.empty()) {
    input += stream.substr(0, step);
    stream.remove_prefix(std::min(step, stream.size()));
    const SnapshotFrame::Piece piece = frame.next(input);
    snapshot += piece.bytes;
    input.erase(0, piece.consumed);
    if (piece.is_last) return {snapshot, input + std::string(stream)};
  }
  return {"no end", input};
}

TEST(Psync, ASnapshotEndsAtItsLengthOrMark) {
  const std::string mark = "m" + std::string(39, 'n');
  const std::string snapshot = "REDIS" + mark.substr(0, 39) + "end";
  for (size_t step = 1; step < 100; ++step) {
    EXPECT_EQ(unframe("$EOF:" + mark, snapshot + mark, step), std::pair(snapshot, std::string())) << step;
    EXPECT_EQ(unframe("$47", snapshot + "*1", step), std::pair(snapshot, std::string("*1"))) << step;
  }
}

TEST(Psync, OtherHeadersAreRefused) {
  for (const char* line : {"", "+OK", "$", "$-1", "$12x", "$EOF:short", "$9223372036854775808"}) {
    EXPECT_FALSE(SnapshotFrame::of_header(line)) << line;
  }
}

TEST(Psync, OnlyAStreamThatWasAskedForContinues) {
  const StreamPosition from{std::string(40, 'a'), 7};
  const std::string next(40, 'b');
  EXPECT_FALSE(parse_sync_answer("+CONTINUE", {}));
  EXPECT_EQ(parse_sync_answer("+CONTINUE", from).value().position.history, from.history);
  EXPECT_EQ(parse_sync_answer("+CONTINUE " + next, from).value().position.history, next);
  EXPECT_EQ(parse_sync_answer("+CONTINUE " + next, from).value().position.offset, 7);
}

}  // namespace

}  // namespace guccho::net
