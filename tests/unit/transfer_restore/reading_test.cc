// The records of modules, and keys that come twice.
#include <gtest/gtest.h>

#include "operator/transfer/client/topology.h"
#include "operator/transfer/keys/key_sink.h"
#include "operator/transfer/restore/key_hashes.h"

namespace guccho::transfer {
namespace {

using namespace std::string_literals;

TEST(ModuleRecords, AreSkippedWhereverThePiecesEnd) {
  const std::string id = "\x81\x45\xe2\x52\x38\xdf\x91\x2c\x02";  // a version that we do not read
  const std::string fields =
      "\x01\x07\x03wxyz\x04stuvwxyz\x05\xc1xy\x05\xc3\x02\x09xy\x05\x80\0\0\x80\x01"s + std::string(0x8001, 'x') + '\0';
  const std::string file = "REDIS0010\xf7" + id + "\x02\x01\x02\0\x05\0\0\x07\x01j"s + id + fields + "\xf7" + id +
                           "\x02\x02" + fields + "\0\x01k\x01v\xff"s + std::string(8, '\0');
  for (const size_t piece : {size_t{1}, size_t{7}, file.size()}) {
    Census census(all_slots());
    census.skip_modules(true);
    RdbInput input("file", census);
    for (size_t at = 0; at < file.size(); at += piece) ASSERT_TRUE(input.feed(file.substr(at, piece)));
    EXPECT_TRUE(input.finish());
    EXPECT_EQ(census.keys(), 1U);
    EXPECT_EQ(census.skipped().text(), "left out of modules: 1 keys, 1 other records and 0 commands (ReJSON-RL)");
  }
}

TEST(DoubledKeys, AreFoundInTheFileAndInMemory) {
  KeyHashes hashes;
  for (uint64_t i = 0; i < 2000; ++i) ASSERT_TRUE(hashes.add(i << 20) && hashes.add((i << 20) + 1));
  EXPECT_TRUE(hashes.repeated().value().empty());
  const std::set<uint64_t> twice = {0, (700 << 20) + 1, 1999 << 20};
  for (const uint64_t hash : twice) ASSERT_TRUE(hashes.add(hash));
  EXPECT_EQ(hashes.repeated().value(), twice);
}

}  // namespace
}  // namespace guccho::transfer
