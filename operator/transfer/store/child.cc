// By Boost.Process.
#include "operator/transfer/store/child.h"

#include <fcntl.h>
#include <fmt/format.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <sys/wait.h>

#include <algorithm>
#include <array>
#include <boost/process/args.hpp>
#include <boost/process/child.hpp>
#include <boost/process/environment.hpp>
#include <boost/process/exe.hpp>
#include <boost/process/extend.hpp>
#include <boost/process/search_path.hpp>
#include <csignal>
#include <filesystem>
#include <mutex>

#include "operator/transfer/store/spool.h"

namespace guccho::transfer {
namespace {

std::string find_program(const std::string& name) {
  std::error_code error;
  auto folders = boost::this_process::path();
  folders.emplace(folders.begin(), std::filesystem::read_symlink("/proc/self/exe", error).parent_path().string());
  std::erase(folders, "");  // it would mean the working directory
  return boost::process::search_path(name, folders).string();
}

// Runs between fork and exec. Its own session keeps Ctrl-C from the child, so the parent can end its work in order.
void prepare_child(std::array<int, 4> descriptors, pid_t parent) {
  ::setsid();
  ::prctl(PR_SET_PDEATHSIG, SIGKILL);
  if (::getppid() != parent) ::raise(SIGKILL);
  for (int& each : descriptors) each = ::fcntl(each, F_DUPFD_CLOEXEC, static_cast<int>(descriptors.size()));
  for (int number = 0; const int each : descriptors) ::dup2(each, number++);
}

}  // namespace

Descriptor memory_file(std::string_view content) {
  Descriptor file(::memfd_create("guccho", MFD_CLOEXEC));
  return file && write_all(file.get(), 0, content) ? std::move(file) : Descriptor();
}

struct Child::Process {
  boost::process::child child;
};

Child::Child() : process_(std::make_unique<Process>()) {}

// The library's terminate() does not wait, and would leave a zombie.
Child::~Child() {
  if (has_ended()) return;
  ::kill(process_->child.id(), SIGKILL);
  std::error_code error;
  process_->child.wait(error);
}

Status Child::start(std::vector<std::string> words, int input, int output, std::string_view secret) {
  name_ = words.front();
  words.erase(words.begin());
  const std::string path = find_program(name_);
  if (path.empty()) return fail(fmt::format("this needs the program '{}', which is not on the PATH", name_));
  messages_ = memory_file("");
  const Descriptor secret_file = memory_file(secret);
  if (input < 0 || !messages_ || !secret_file) return file_error(name_);
  const std::array descriptors = {input, output < 0 ? messages_.get() : output, messages_.get(), secret_file.get()};
  const auto prepare = [&, parent = ::getpid()](auto& /*executor*/) { prepare_child(descriptors, parent); };
  // The library waits for the end of a pipe, which the child of another thread could inherit while it is being set up.
  static std::mutex mutex;
  const std::lock_guard lock(mutex);
  std::error_code error;
  process_->child = boost::process::child(boost::process::exe = path, boost::process::args = words,
                                          boost::process::extend::on_exec_setup = prepare, error);
  return error ? fail(fmt::format("{}: {}", path, error.message())) : Status();
}

bool Child::has_ended() {
  std::error_code error;
  return !process_->child.running(error);
}

Status Child::wait() {
  constexpr size_t kShown = 400;
  std::error_code error;
  process_->child.wait(error);
  if (error) return fail(fmt::format("{}: {}", name_, error.message()));
  const int status = process_->child.native_exit_code();
  if (status == 0) return {};
  if (WIFSIGNALED(status)) return fail(fmt::format("{} was ended by signal {}", name_, WTERMSIG(status)));
  std::string text;
  (void)read_all(messages_.get(), name_, [&](std::string_view bytes) {
    text = bytes.substr(bytes.size() - std::min(bytes.size(), kShown));
    return Status();
  });
  text.erase(text.find_last_not_of('\n') + 1);
  return fail(text.empty() ? fmt::format("{} ended with status {}", name_, WEXITSTATUS(status)) : text);
}

}  // namespace guccho::transfer
