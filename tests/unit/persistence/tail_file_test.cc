// A tail comes from the AOF while its writer goes on.
#include "node/persistence/tail_file.h"

#include <gtest/gtest.h>

#include <cstdlib>
#include <filesystem>

namespace guccho::persistence {
namespace {

TEST(TailFile, ReadsTheManifestAgainIfTheWriterHasReplacedAPart) {
  config::Config config;
  config.dir = testing::TempDir() + "guccho-tail-XXXXXX";
  ASSERT_NE(mkdtemp(config.dir.data()), nullptr);
  const AofNames names(config);
  AofFiles writer(files::system_disk(), names);
  const auto begin_part = [&writer](int64_t offset) {
    const std::string id(40, 'a');
    return writer.begin_part({.origin = {*NodeId::parse(id)}, .replication_id = id, .offset = offset}).has_value();
  };
  constexpr std::string_view kWrite = "*2\r\n$4\r\nINCR\r\n$1\r\nk\r\n";
  ASSERT_TRUE(writer.open() && writer.resume(0) && begin_part(0) && writer.append(kWrite) && begin_part(kWrite.size()));

  bool is_replaced = false;
  TailFile tail(files::system_disk(), config.dir, [&] { is_replaced = is_replaced || begin_part(kWrite.size()); });
  EXPECT_TRUE(tail.take_from(names, 0).value_or(false));
  EXPECT_TRUE(is_replaced);
  EXPECT_EQ(tail.commands(), 1U);
  std::filesystem::remove_all(config.dir);
}

}  // namespace
}  // namespace guccho::persistence
