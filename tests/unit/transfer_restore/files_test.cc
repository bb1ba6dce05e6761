// A part of the files is never taken for all of them.
#include "operator/transfer/restore/files.h"

#include <gtest/gtest.h>

namespace guccho::transfer {
namespace {

std::vector<StoredFile> listing(std::initializer_list<const char*> names) {
  std::vector<StoredFile> files;
  for (const char* name : names) files.push_back({name});
  return files;
}

std::string chosen(std::initializer_list<const char*> names, const std::string& place = "place") {
  const Result<FileChoice> choice = choose_files(place, listing(names));
  if (!choice) return "refused";
  std::string text;
  for (const StoredFile& file : choice->files) text += "+" + file.name;
  for (const std::string& name : choice->left_out) text += "-" + name;
  return text;
}

TEST(RestoreFiles, AllShardsAreTakenAndLookalikesAreNamed) {
  EXPECT_EQ(chosen({"0.rdb", "1.rdb.gz", "0.rdb.sha256", "._0.rdb", "temp-7.rdb", "nodes.conf"}), "+0.rdb+1.rdb.gz");
  EXPECT_EQ(chosen({"dump.rdb", "dump.rdb.kept-1", "b/dump.rdb"}), "+dump.rdb-dump.rdb.kept-1-b/dump.rdb");
  EXPECT_EQ(chosen({"d/a.1.base.rdb", "d/a.1.incr.aof", "d/a.manifest"}), "+d/a.manifest");
  EXPECT_EQ(chosen({"appendonly.aof"}), "+appendonly.aof");
  EXPECT_EQ(chosen({""}, "any name"), "+");
}

TEST(RestoreFiles, AFolderThatIsUnclearOrIncompleteIsRefused) {
  EXPECT_EQ(chosen({}), "refused");
  EXPECT_EQ(chosen({"0.rdb", "1.rdb.zst"}), "refused");
  EXPECT_EQ(chosen({"dump.rdb", "appendonly.aof"}), "refused");
  EXPECT_EQ(chosen({"dump.rdb", "d/a.manifest"}), "refused");
  EXPECT_EQ(chosen({"a.1.base.rdb"}), "refused");
  EXPECT_EQ(chosen({"0/a.manifest", "1/a.manifest"}), "refused");
}

TEST(RestoreFiles, OneFileOfSeveralIsRefused) {
  for (const char* place : {"b/shard-0.0123abcd.rdb", "manifest.json", "a.1.base.rdb.gz", "a.2.incr.aof", "a.manifest"})
    EXPECT_EQ(chosen({""}, place), "refused") << place;
}

TEST(RestoreFiles, AnAofNeedsAllButItsHistory) {
  constexpr std::string_view kManifest = "file i seq 2 type i\nfile old seq 1 type h\nfile b seq 2 type b\n";
  const auto files = files_of_aof("d/m", kManifest, listing({"d/i", "d/b.gz"})).value();
  ASSERT_EQ(files.size(), 2U);
  EXPECT_EQ(files[0].name, "d/b.gz");
  EXPECT_FALSE(files_of_aof("d/m", kManifest, listing({"i", "d/b"})));
}

}  // namespace
}  // namespace guccho::transfer
