// Values that the reader hands over in parts: they load as whole ones do, and no part is big.
#include <gtest/gtest.h>

#include <algorithm>

#include "node/base/random.h"
#include "node/types/hash/hash_value.h"
#include "node/types/list/list_value.h"
#include "node/types/set/set_value.h"
#include "node/types/zset/zset_value.h"
#include "tests/unit/rdb/support.h"

namespace guccho::rdb {
namespace {

constexpr size_t kPartBytes = 2000;

store::KeyRef key_named(std::string_view name) {
  return {key_slot(name), name};
}

// Words of a small set compress with codes of all kinds; noise does not compress.
std::string text_of(size_t size, uint64_t different_words) {
  Rng rng(size);
  std::string text;
  while (text.size() < size) {
    const uint64_t word = rng.next() % different_words;
    text += word == 0 ? std::string(300, 'x') : std::to_string(word * 2654435761U);
  }
  return text.substr(0, size);
}

struct PartLoader final : Loader {
  Status record(Record&& part) override {
    largest = std::max(largest, memory_of(part));
    ++parts;
    return Loader::record(std::move(part));
  }
  Status make_room(uint64_t bytes) override { return bytes > room ? fail("no room") : Status(); }
  size_t largest = 0;
  size_t parts = 0;
  uint64_t room = UINT64_MAX;
};

Status read_in_parts(std::string_view bytes, RecordSink& sink, size_t piece, Parts parts = {.bytes = kPartBytes}) {
  Reader reader(sink, parts);
  for (size_t at = 0; at < bytes.size(); at += piece) {
    if (auto fed = reader.feed(bytes.substr(at, piece)); !fed) return std::unexpected(fed.error());
  }
  return reader.end_of_input();
}

class ReadInParts : public testing::Test, private ByteSink {
 protected:
  // With a checksum, and an expiry for the key.
  std::string stream(bool compress = true) {
    bytes_.clear();
    std::string record;
    append_entry(record, *built.set_expiry(key, built.find(key), UnixMillis(Millis(1900000000000))), {compress});
    StreamWriter writer(*this);
    writer.begin({}, "", 1, 1, true);
    writer.entries(record);
    writer.finish();
    return bytes_;
  }

  void expect_same(size_t largest_part = 6 * kPartBytes) {
    for (const bool compress : {true, false}) {
      const std::string bytes = stream(compress);
      for (const size_t piece : {size_t{7}, size_t{1500}}) {
        PartLoader loader;
        loader.keyspace.packed_limits() = built.packed_limits();
        const Status read = read_in_parts(bytes, loader, piece);
        ASSERT_TRUE(read) << read.error().text;
        EXPECT_GT(loader.parts, 2U);
        EXPECT_LE(loader.largest, largest_part);
        EXPECT_TRUE(dump(loader.keyspace) == dump(built));
        EXPECT_EQ(loader.keyspace.timed_hashes(), built.timed_hashes());
        EXPECT_LE(loader.keyspace.memory_usage(*loader.keyspace.find(key)),
                  built.memory_usage(*built.find(key)) * 101 / 100);
      }
    }
  }

  void fill_zset(int members) {
    store::ZsetValue zset(built, key, nullptr);
    for (int i = 0; i < members; ++i) zset.add(i - i % 3, "member:" + std::to_string(100000 + i));
  }

  store::Keyspace built{0, 1};
  const store::KeyRef key = key_named("big");

 private:
  void write(std::string_view more) override { bytes_ += more; }

  std::string bytes_;
};

TEST_F(ReadInParts, String) {
  for (const uint64_t words : {uint64_t{1}, uint64_t{50}, UINT64_MAX}) {
    built.set_string(key, text_of(60'000, words));
    expect_same();
  }
}

TEST_F(ReadInParts, SortedSet) {
  fill_zset(3000);
  expect_same();
}

TEST_F(ReadInParts, SortedSetThatTheLimitsLetStayPacked) {
  fill_zset(500);
  PartLoader loader;
  loader.keyspace.packed_limits().zset_max_listpack_entries = 500;
  ASSERT_TRUE(read_in_parts(stream(), loader, 100));
  EXPECT_TRUE(store::ZsetView(loader.keyspace.find(key)).packed_bytes());
  EXPECT_EQ(store::ZsetView(loader.keyspace.find(key)).size(), 500U);
}

TEST_F(ReadInParts, HashWithAndWithoutExpiries) {
  store::HashValue hash(built, key, nullptr);
  for (int i = 0; i < 1000; ++i) hash.set(std::to_string(i), text_of(i % 100 == 0 ? 5000 : 20, 50));
  expect_same();
  store::HashValue timed(built, key, built.find(key));
  for (int i = 0; i < 1000; i += 2) {
    timed.set(std::to_string(i), text_of(i % 100 == 0 ? 5000 : 20, 50),
              store::Ttl::at(UnixMillis(Millis(1900000000000 + i))));
  }
  expect_same();
}

TEST_F(ReadInParts, Set) {
  store::SetValue set(built, key, nullptr);
  for (size_t i = 0; i < 1000; ++i) set.add(i % 100 == 0 ? text_of(5000 + i, 50) : std::to_string(i));
  expect_same();
}

TEST_F(ReadInParts, List) {
  store::ListValue list(built, key, nullptr);
  for (int i = 0; i < 3000; ++i) list.push(store::ListEnd::kTail, text_of(i % 1000 == 0 ? 9000 : 20, 50));
  expect_same();
}

TEST_F(ReadInParts, StreamWithGroups) {
  fill_stream(built, key, 2000);
  expect_same();
}

TEST_F(ReadInParts, AMemberInTwoPartsIsRefused) {
  fill_zset(3000);
  std::string bytes = stream(false);
  bytes.replace(bytes.find("member:100001"), 13, "member:102999");
  PartLoader loader;
  const Status read = read_in_parts(bytes, loader, 1500);
  ASSERT_FALSE(read);
  EXPECT_TRUE(read.error().text.contains("a member twice")) << read.error().text;
  EXPECT_EQ(loader.keyspace.keys(), 0U);
}

// Without the checksum, a changed byte is refused by both ways of reading, or loads the same.
TEST_F(ReadInParts, DamageIsJudgedAsInAWholeValue) {
  const auto expect_same_judgement = [this] {
    std::string whole = stream();
    whole.replace(whole.size() - 8, 8, 8, '\0');
    Rng rng(whole.size());
    for (int round = 0; round < 60; ++round) {
      std::string bytes = whole;
      bytes[30 + rng.next() % (bytes.size() - 40)] = static_cast<char>(rng.next());
      Loader at_once;
      PartLoader in_parts;
      const bool loads = read_all(bytes, at_once).has_value();
      ASSERT_EQ(read_in_parts(bytes, in_parts, 500, {.bytes = 300, .stream_bytes = bytes.size()}).has_value(), loads);
      ASSERT_TRUE(!loads || dump(in_parts.keyspace) == dump(at_once.keyspace));
    }
    built.erase(key);
  };
  built.set_string(key, text_of(3000, 5));
  expect_same_judgement();
  fill_stream(built, key, 100);
  expect_same_judgement();
}

TEST_F(ReadInParts, TheSinkMayRefuseALongString) {
  store::HashValue(built, key, nullptr).set("field", text_of(60'000, 50));
  PartLoader loader;
  loader.room = 50'000;
  const Status read = read_in_parts(stream(), loader, 1500);
  ASSERT_FALSE(read);
  EXPECT_TRUE(read.error().text.contains("no room"));
  EXPECT_TRUE(read_in_parts(stream(), loader, 1500, {.bytes = kPartBytes, .drops_long_elements = true}))
      << "a check does not hold the element";
}

}  // namespace
}  // namespace guccho::rdb
