// No shell reads the words.
#include "operator/app/kubectl.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <spawn.h>
#include <sys/wait.h>
#include <unistd.h>

#include <array>
#include <cerrno>
#include <cstring>

#include "node/base/descriptor.h"

namespace guccho::ops::app {
namespace {

// The pointers are into `flags` and `words`.
std::vector<char*> kubectl_arguments(const Kubectl::Words& flags, const Kubectl::Words& words) {
  std::vector<char*> out = {const_cast<char*>("kubectl")};
  for (const Kubectl::Words* part : {&flags, &words}) {
    for (const std::string& word : *part) out.push_back(const_cast<char*>(word.c_str()));
  }
  out.push_back(nullptr);
  return out;
}

std::unexpected<Error> not_started(int error) {
  return fail(fmt::format("kubectl cannot be started: {}", std::strerror(error)));
}

}  // namespace

Result<std::string> Kubectl::output_of(const Words& words) const {
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0) return not_started(errno);
  const Descriptor output(ends[0]);
  posix_spawn_file_actions_t actions;
  ::posix_spawn_file_actions_init(&actions);
  ::posix_spawn_file_actions_adddup2(&actions, ends[1], STDOUT_FILENO);
  pid_t child = 0;
  const int error =
      ::posix_spawnp(&child, "kubectl", &actions, nullptr, kubectl_arguments(flags_, words).data(), environ);
  ::posix_spawn_file_actions_destroy(&actions);
  ::close(ends[1]);
  if (error != 0) return not_started(error);
  std::string text;
  std::array<char, 4096> chunk{};
  for (ssize_t n = 0; (n = ::read(output.get(), chunk.data(), chunk.size())) > 0;)
    text.append(chunk.data(), static_cast<size_t>(n));
  int status = 0;
  if (::waitpid(child, &status, 0) != child || status != 0)
    return fail(fmt::format("kubectl {} failed", words.front()));
  return text;
}

Error Kubectl::become(const Words& words) const {
  ::execvp("kubectl", kubectl_arguments(flags_, words).data());
  return not_started(errno).error();
}

}  // namespace guccho::ops::app
