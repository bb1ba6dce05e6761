// Records of outcomes there and back, and cut short.
#include "node/outcomes/record.h"

#include <gmock/gmock.h>

#include <tuple>
#include <vector>

namespace guccho::outcomes {
namespace {

using Entry = std::tuple<uint64_t, uint64_t, std::optional<std::string>>;

std::optional<std::vector<Entry>> entries_in(std::string_view bytes) {
  std::vector<Entry> out;
  const bool whole = for_each_entry(bytes, [&](Request request, std::optional<std::string_view> reply) {
    out.emplace_back(request.session, request.number, reply);
  });
  return whole ? std::optional(out) : std::nullopt;
}

TEST(Record, ABatchIsReadBack) {
  const std::vector<Entry> written = {
      {7, 1, "+OK\r\n"}, {7, 128, std::nullopt}, {UINT64_MAX, 2, ""}, {7, 129, std::string(kLongestReply, '\x80')}};
  Entries entries;
  for (const auto& [session, number, reply] : written) entries.add({session, number}, reply);
  std::string text;
  print_batch(text, {.lineage = UINT64_MAX, .covered_bytes = 300, .entries = entries.bytes()});
  const BatchRecord back = parse_batch(text).value();
  EXPECT_EQ(back.lineage, UINT64_MAX);
  EXPECT_EQ(back.covered_bytes, 300U);
  EXPECT_TRUE(entries_in(back.entries) == written);
}

TEST(Record, EachBatchNamesItsSessionAndKeepsNoLongReply) {
  Entries entries;
  entries.add({7, 1}, kOkReply);
  entries.clear();
  entries.add({7, 2}, std::string(kLongestReply + 1, 'x'));
  EXPECT_TRUE(entries_in(entries.bytes()) == std::vector{Entry(7, 2, std::nullopt)});
}

TEST(Record, MalformedBytesAreRefused) {
  Entries entries;
  entries.add({1, 300}, ":12\r\n");
  const size_t session_bytes = 2;
  for (size_t length = session_bytes + 1; length < entries.bytes().size(); ++length) {
    EXPECT_FALSE(entries_in(entries.bytes().substr(0, length))) << length;
  }
  EXPECT_FALSE(entries_in(std::string(10, '\xff') + "\x01\x01")) << "a number of more than 64 bits";
  for (const char* text : {"", "hello", "sessions \x01\x01", "outcomes ", "outcomes \x01", "outcomes \x01\x80"}) {
    EXPECT_FALSE(parse_batch(text)) << text;
  }
}

}  // namespace
}  // namespace guccho::outcomes
