// The archiver is a process of its own, so the operator needs no client of S3.
#include "operator/app/archiver_process.h"

#include <fcntl.h>
#include <poll.h>
#include <sys/prctl.h>
#include <sys/wait.h>
#include <unistd.h>

#include <condition_variable>
#include <csignal>
#include <filesystem>

#include "node/base/clock.h"
#include "node/base/descriptor.h"
#include "node/supervise/files.h"
#include "operator/app/local_archive.h"
#include "operator/backend/kubernetes/json_path.h"
#include "operator/backend/kubernetes/transfers/archive_rules.h"
#include "operator/model/archive_flags.h"

namespace guccho::ops::app {
namespace {

constexpr Millis kArchiverLook{200};
constexpr Millis kArchiverRestartPause{2000};
// The archiver itself gives the store ten seconds.
constexpr Millis kArchiverEndTime{15'000};

bool sleep_unless_stopped(const std::stop_token& stop, Millis time) {
  std::mutex mutex;
  std::unique_lock lock(mutex);
  std::condition_variable_any().wait_for(lock, stop, time, [] { return false; });
  return !stop.stop_requested();
}

// Its own session keeps Ctrl-C from it. If the operator is killed, it ends in order too.
Result<pid_t> start_guccho(std::vector<std::string> words, int output) {
  constexpr int kNotStarted = 127;
  std::error_code error;
  words.insert(words.begin(), std::filesystem::read_symlink("/proc/self/exe", error).parent_path() / "guccho");
  if (::access(words[0].c_str(), X_OK) != 0) return supervise::system_error(words[0]);
  std::vector<char*> pointers;
  pointers.reserve(words.size() + 1);
  for (std::string& word : words) pointers.push_back(word.data());
  pointers.push_back(nullptr);
  const pid_t parent = ::getpid();
  const pid_t child = ::fork();
  if (child != 0) return child > 0 ? Result<pid_t>(child) : supervise::system_error(words[0]);
  ::setsid();
  ::prctl(PR_SET_PDEATHSIG, SIGTERM);
  ::dup2(output, STDOUT_FILENO);
  ::dup2(output, STDERR_FILENO);
  ::close_range(STDERR_FILENO + 1, ~0U, 0);
  if (::getppid() == parent) ::execv(pointers[0], pointers.data());
  ::_exit(kNotStarted);
}

}  // namespace

void ArchiverProcess::keep(const std::stop_token& stop) {
  for (Millis pause{0}; sleep_unless_stopped(stop, pause);) {
    const std::optional<RedisCluster> cluster = state_.resource().value_or(std::nullopt);
    if (cluster && cluster->spec.transfers.archive() == nullptr) return;  // only a new `guccho up` changes that
    pause = kArchiverLook;
    if (!cluster || !kubernetes::may_start_archiver(*cluster)) continue;
    if (const Status ran = run_once(*cluster, stop); !ran) say(ran.error().text, true);
    pause = kArchiverRestartPause;
  }
}

Status ArchiverProcess::run_once(const RedisCluster& cluster, const std::stop_token& stop) {
  Result<std::vector<std::string>> words = read_store_flags(state_);
  if (!words) return std::unexpected(words.error());
  words->insert(words->begin(), {"backup", "--follow", "--json", "--state=" + state_.path()});
  std::ranges::copy(archive_flags(cluster, *cluster.spec.transfers.archive()), std::back_inserter(*words));
  std::array<int, 2> ends{};
  if (::pipe2(ends.data(), O_CLOEXEC) != 0) return supervise::system_error("the archiver's pipe");
  const Descriptor reading(ends[0]);
  const Result<pid_t> child = start_guccho(std::move(*words), Descriptor(ends[1]).get());
  if (!child) return std::unexpected(child.error());
  std::optional<Instant> asked;
  std::string output;
  for (std::array<char, 4096> chunk{};;) {
    if (stop.stop_requested() && !asked) {
      asked = monotonic_now();
      ::kill(*child, SIGTERM);
    }
    if (asked && monotonic_now() - *asked > kArchiverEndTime) break;
    pollfd wanted{.fd = reading.get(), .events = POLLIN, .revents = 0};
    if (::poll(&wanted, 1, static_cast<int>(kArchiverLook.count())) <= 0) continue;
    const ssize_t count = ::read(reading.get(), chunk.data(), chunk.size());
    if (count <= 0) break;
    pass_on(output.append(chunk.data(), static_cast<size_t>(count)));
  }
  ::kill(*child, SIGKILL);
  ::waitpid(*child, nullptr, 0);
  return {};
}

// Takes the whole lines from the front.
void ArchiverProcess::pass_on(std::string& output) {
  for (size_t end = output.find('\n'); end != std::string::npos; end = output.find('\n')) {
    const auto told = nlohmann::json::parse(output.substr(0, end), nullptr, /*allow_exceptions=*/false);
    output.erase(0, end + 1);
    const std::string& note = kubernetes::string_at(told, {"note"});
    if (!note.empty()) say(note, note.starts_with("waiting") || note.contains("gap") || note.contains("failed"));
    // The operator itself tells of nodes that have not started yet.
    const std::string& error = kubernetes::string_at(told, {"error"});
    if (!error.empty() && !error.starts_with("no node of the cluster")) say("the archiver has ended: " + error, true);
  }
}

void ArchiverProcess::say(const std::string& message, bool is_bad) {
  if (std::exchange(last_message_, message) == message) return;
  tell_({is_bad ? Event::Severity::kWarning : Event::Severity::kNormal, "Archive", message, wall_now()});
}

}  // namespace guccho::ops::app
