// When a replica pauses between its reads.
#include "node/replication/read_pacer.h"

#include <gtest/gtest.h>

namespace guccho::replication {
namespace {

using namespace std::chrono_literals;

struct PacedStream {
  ReadPacer pacer;
  Instant now{1h};

  bool pauses_after(Micros gap, size_t bytes = 100) {
    pacer.note_read(now += gap, bytes);
    return pacer.begins_pause();
  }
};

TEST(ReadPacer, PausesOnlyWhileShortPiecesFollowEachOther) {
  PacedStream stream;
  EXPECT_FALSE(stream.pauses_after(1s));
  EXPECT_FALSE(stream.pauses_after(3ms)) << "a pause would save no wake-up";
  EXPECT_TRUE(stream.pauses_after(100us));
  EXPECT_TRUE(stream.pauses_after(4100us)) << "writes have come during the pause";
  EXPECT_FALSE(stream.pacer.begins_pause()) << "none has come during this one";
  EXPECT_FALSE(stream.pauses_after(4100us));
  EXPECT_FALSE(stream.pauses_after(100us, ReadPacer::kEnoughBytes));
}

TEST(ReadPacer, StaysPromptForASecondAfterAWaiter) {
  PacedStream stream;
  stream.pacer.note_waiter(stream.now);
  EXPECT_FALSE(stream.pauses_after(999ms));
  EXPECT_FALSE(stream.pauses_after(100us));
  EXPECT_TRUE(stream.pauses_after(1ms));
}

TEST(ReadPacer, StaysPromptForASecondAfterAClientHasRead) {
  PacedStream stream;
  const auto pauses_with = [&stream](Micros gap, uint64_t lookups) {
    stream.pacer.note_read(stream.now += gap, 100);
    stream.pacer.note_lookups(lookups);
    return stream.pacer.begins_pause();
  };
  EXPECT_FALSE(pauses_with(1s, 0));
  EXPECT_TRUE(pauses_with(100us, 0));
  EXPECT_FALSE(pauses_with(100us, 1));
  EXPECT_FALSE(pauses_with(999ms, 1));
  EXPECT_FALSE(pauses_with(100us, 1));
  EXPECT_TRUE(pauses_with(1ms, 1));
}

}  // namespace
}  // namespace guccho::replication
