// Files as a whole, and which ones a pattern means.
#include "node/machine/machine.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <fstream>

#include "node/files/data_dir.h"

namespace guccho::runtime::machine_test {
namespace {

namespace fs = std::filesystem;
using testing::ElementsAre;

class FilesTest : public ::testing::Test {
 protected:
  void SetUp() override {
    std::string pattern = (fs::temp_directory_path() / "machine-test-XXXXXX").string();
    ASSERT_NE(mkdtemp(pattern.data()), nullptr);
    path_ = pattern;
  }
  void TearDown() override { fs::remove_all(path_); }

  std::string in(const std::string& name) const { return path_ + "/" + name; }

  std::string path_;
};

std::string error_of(const Result<std::string>& r) {
  return r ? "read" : r.error().text;
}

TEST_F(FilesTest, ReadAsAWhole) {
  const std::string text = std::string(200'000, 'x') + '\0' + "\n";
  std::ofstream(in("file"), std::ios::binary) << text;
  EXPECT_EQ(files::read_whole_file(in("file")).value_or(""), text);
  std::ofstream(in("empty")) << "";
  EXPECT_EQ(files::read_whole_file(in("empty")).value_or("?"), "");
  EXPECT_EQ(error_of(files::read_whole_file(in("gone"))), "No such file or directory");
  EXPECT_EQ(error_of(files::read_whole_file(path_)), "Is a directory");
}

TEST_F(FilesTest, Matching) {
  for (const char* name : {"20.conf", "10.conf", "30.off", ".hidden.conf"}) std::ofstream(in(name)) << name;
  EXPECT_THAT(machine::matching_files(in("*.conf")), ElementsAre(in("10.conf"), in("20.conf")));
  EXPECT_THAT(machine::matching_files(in("?0.[co]*")), ElementsAre(in("10.conf"), in("20.conf"), in("30.off")));
  EXPECT_THAT(machine::matching_files(in("*.none")), ElementsAre());
  EXPECT_THAT(machine::matching_files(in("gone/*")), ElementsAre());
}

// A tree of control groups as the kernel shows it.
class GroupsTest : public FilesTest {
 protected:
  void write(const std::string& name, const std::string& text) const {
    fs::create_directories(fs::path(in(name)).parent_path());
    std::ofstream(in(name)) << text;
  }
};

constexpr uint64_t kGiB = uint64_t{1} << 30;

TEST_F(GroupsTest, TheSmallestLimitUpToTheRoot) {
  write("pod/memory.max", "1073741824\n");
  write("pod/cpu.max", "150000 100000\n");
  write("pod/container/memory.max", "max\n");
  write("pod/container/cpu.max", "max 100000\n");
  write("other/memory.max", "1000\n");
  const auto inner = machine::limits_of_groups(path_, "0::/pod/container\n");
  EXPECT_EQ(inner.memory, kGiB);
  EXPECT_EQ(inner.cpus, 1.5);
  write("pod/container/memory.max", "536870912\n");
  EXPECT_EQ(machine::limits_of_groups(path_, "0::/pod/container\n").memory, kGiB / 2);
  EXPECT_EQ(machine::limits_of_groups(path_, "0::/\n").memory, std::nullopt);
}

// A container may see its own group as the root, whatever its path is called outside.
TEST_F(GroupsTest, NamespacedGroups) {
  write("memory.max", "1073741824\n");
  write("cpu.max", "200000 100000\n");
  for (const char* own : {"0::/\n", "0::/../../kubepods/pod1\n", "0::/kubepods.slice/pod1/abc\n", ""}) {
    const auto limits = machine::limits_of_groups(path_, own);
    EXPECT_EQ(limits.memory, kGiB) << own;
    EXPECT_EQ(limits.cpus, 2) << own;
  }
}

TEST_F(GroupsTest, VersionOne) {
  write("memory/pod/memory.limit_in_bytes", "1073741824\n");
  write("memory/pod/container/memory.limit_in_bytes", "9223372036854771712\n");
  write("memory/memory.limit_in_bytes", "9223372036854771712\n");
  write("cpu/pod/cpu.cfs_quota_us", "50000\n");
  write("cpu/pod/cpu.cfs_period_us", "100000\n");
  const auto limits =
      machine::limits_of_groups(path_, "9:name=systemd:/x\n4:memory:/pod/container\n1:cpu,cpuacct:/pod\n0::/\n");
  EXPECT_EQ(limits.memory, kGiB);
  EXPECT_EQ(limits.cpus, 0.5);
}

}  // namespace
}  // namespace guccho::runtime::machine_test
