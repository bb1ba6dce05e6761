// Small files that another process makes while they are read.
#include "node/supervise/files.h"

#include <fcntl.h>
#include <gtest/gtest.h>
#include <unistd.h>

#include <atomic>
#include <thread>

namespace guccho::supervise {
namespace {

TEST(ReadFileIfThere, AFileThatAppearsMeanwhileIsThereOrNot) {
  const std::string path = testing::TempDir() + "guccho-appears-" + std::to_string(::getpid());
  std::atomic<bool> done = false;
  const std::jthread maker([&] {
    for (int i = 0; i < 5000; ++i) {
      ::close(::open(path.c_str(), O_WRONLY | O_CREAT | O_CLOEXEC, 0600));
      ::unlink(path.c_str());
    }
    done = true;
  });
  while (!done) {
    const auto text = read_file_if_there(path);
    ASSERT_TRUE(text) << text.error().text;
  }
}

}  // namespace
}  // namespace guccho::supervise
