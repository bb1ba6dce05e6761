// Streams as Redis 8.8.0 dumps them: one entry of an idempotent producer, which one consumer has read.
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "node/rdb/dump.h"
#include "node/types/stream/stream_part.h"

namespace guccho::rdb {
namespace {

constexpr std::string_view kEntryAndGroup =
    "1b0110000001a2b948a8db00000000000000001c1c0000000a00010100010101816102000102010001000101010401ff0181000001a2b948a8"
    "db"
    "0081000001a2b948a8db0000000101016781000001a2b948a8db000101000001a2b948a8db0000000000000000";
constexpr std::string_view kPending =
    "dba848b9a201000001010163dba848b9a2010000dba848b9a201000001000001a2b948a8db0000000000000000004064406401017001016981"
    "000001a2b948a8db0001000e00088a683f0a1560b3";
constexpr std::string_view kReleased =
    "000000000000000001010163dba848b9a2010000dba848b9a20100000001000001a2b948a8db00000000000000004064406401017001016981"
    "000001a2b948a8db0001000e0073d833d99dbc0e9e";

Result<Record> restored_with(std::string_view rest) {
  const std::string digits = std::string(kEntryAndGroup) + std::string(rest);
  std::string payload;
  for (size_t i = 0; i < digits.size(); i += 2)
    payload += static_cast<char>(std::stoi(digits.substr(i, 2), nullptr, 16));
  EXPECT_TRUE(is_dump(payload));
  return restore(payload);
}

TEST(NewerStreams, ProducersAreSkipped) {
  const Result<Record> record = restored_with(kPending);
  ASSERT_TRUE(record) << record.error().text;
  const auto& stream = dynamic_cast<const StreamPart&>(*record->image()).stream;
  EXPECT_EQ(stream.length, 1U);
  EXPECT_EQ(stream.groups.at(0).consumers.at(0).pending.size(), 1U);
}

TEST(NewerStreams, AReleasedEntryIsRefusedByName) {
  const Result<Record> record = restored_with(kReleased);
  ASSERT_FALSE(record);
  EXPECT_THAT(record.error().text, testing::HasSubstr("XNACK"));
}

}  // namespace
}  // namespace guccho::rdb
