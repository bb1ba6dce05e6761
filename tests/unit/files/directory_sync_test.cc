// Every writer of files on a file system that cannot sync a directory.
#include <gtest/gtest.h>
#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>
#include <filesystem>

#include "node/files/data_dir.h"
#include "node/files/disk.h"
#include "node/files/state_file.h"
#include "node/supervise/files.h"

namespace {
int directory_error = 0;  // of each sync of a directory; 0: none
}

// Replaces the C library's in this program.
extern "C" int fsync(int fd) {
  struct stat facts{};
  if (directory_error == 0 || fstat(fd, &facts) != 0 || !S_ISDIR(facts.st_mode)) {
    return static_cast<int>(syscall(SYS_fsync, fd));
  }
  errno = directory_error;
  return -1;
}

namespace guccho::files {
namespace {

TEST(DirectorySync, OnlyARealErrorFailsAWrite) {
  std::string directory = testing::TempDir() + "guccho-sync-XXXXXX";
  ASSERT_NE(::mkdtemp(directory.data()), nullptr);
  for (const int error : {EINVAL, EIO}) {
    directory_error = error;
    const bool works = error == EINVAL;
    EXPECT_EQ(system_disk().sync_directory(directory).has_value(), works);
    EXPECT_EQ(replace_file(directory + "/redis.conf", "text").has_value(), works);
    EXPECT_EQ(StateFile(directory + "/nodes.conf").replace("text").has_value(), works);
    EXPECT_EQ(supervise::write_atomically(directory + "/status", "text", 0600).has_value(), works);
  }
  directory_error = 0;
  std::filesystem::remove_all(directory);
}

}  // namespace
}  // namespace guccho::files
