// `guccho down`: ends the operator, then every node in an orderly way, then the supervisors.
#include <fmt/format.h>
#include <strings.h>
#include <unistd.h>

#include <chrono>
#include <csignal>
#include <cstdio>
#include <optional>
#include <thread>

#include "operator/app/run.h"
#include "operator/app/state_path.h"
#include "operator/app/terminal.h"
#include "operator/backend/local/local_backend.h"
#include "operator/backend/local/twins.h"

namespace guccho::ops::app {
namespace {

constexpr std::chrono::seconds kOperatorEnds{15};
// A node gets 30 s from SIGTERM to SIGKILL, and the primaries end after the replicas.
constexpr std::chrono::seconds kNodesEnd{90};
constexpr Millis kPoll{50};

// Calls done() until it returns true; false when the time is over.
bool wait_until(std::chrono::seconds limit, auto done) {
  for (Millis waited{0}; waited < limit; waited += kPoll) {
    if (done()) return true;
    std::this_thread::sleep_for(kPoll);
  }
  return false;
}

bool agreed(const std::string& question) {
  std::fputs((printable(question) + " [y/N] ").c_str(), stdout);
  std::fflush(stdout);
  char line[256] = {};
  if (!std::fgets(line, sizeof line, stdin)) return false;
  std::string answer = line;
  answer.erase(answer.find_last_not_of(" \t\r\n") + 1);
  answer.erase(0, answer.find_first_not_of(" \t"));
  return ::strcasecmp(answer.c_str(), "y") == 0 || ::strcasecmp(answer.c_str(), "yes") == 0;
}

std::string still_running(const local::StateDir& state) {
  std::string out;
  const auto world = local::observe_only(state);
  if (!world) return world.error().text;
  for (const Instance& instance : world->instances) {
    if (std::holds_alternative<Gone>(instance.life)) continue;
    out += fmt::format("{}{} ({})", out.empty() ? "" : ", ", instance.id.str(), describe(instance.life));
  }
  return out;
}

// No file reaches the supervisor of a folder that was deleted. At SIGTERM it ends its node in an orderly way.
Status end_unrecorded_nodes(const local::StateDir& state) {
  for (const pid_t supervisor : local::supervisors_of(state)) ::kill(supervisor, SIGTERM);
  std::vector<pid_t> left;
  if (wait_until(kNodesEnd, [&] { return (left = local::supervisors_of(state)).empty(); })) return {};
  return fail(fmt::format("still running, without a folder: the nodes of the processes {}", fmt::join(left, ", ")));
}

bool keeps_files(const local::StateDir& state) {
  const auto resource = state.resource();
  return resource && *resource && (*resource)->spec.persistence.mode != PersistenceMode::kNone;
}

// Without persistence every key is gone with the nodes, and for ever with --purge: nobody shall do that by a
// command that sounds like a pause, and no script without having been told so. Otherwise the exit status.
std::optional<int> not_meant(const Down& command, const local::StateDir& state) {
  if (command.yes) return std::nullopt;
  const std::string what =
      command.purge ? fmt::format("delete {} and all data in it", state.path())
      : keeps_files(state)
          ? fmt::format("end all nodes of {}; their files stay", state.path())
          : fmt::format("end all nodes of {}, and with them every key: nothing is kept on disk", state.path());
  if (!::isatty(STDIN_FILENO)) {
    return complain(fmt::format("down would {}. Nothing was done; --yes says that it is meant", what), kBadUsage);
  }
  if (!agreed(fmt::format("This will {}. Go on?", what))) return complain("nothing was done");
  return std::nullopt;
}

// What is left to do once no node runs. Returns what to say.
Result<std::string> finish(const local::StateDir& state, bool purge) {
  if (!purge) {
    if (auto resumed = state.take_down_back(); !resumed) return std::unexpected(resumed.error());
    if (keeps_files(state)) return "all nodes ended; `guccho up` starts them again from their files";
    return "all nodes ended, and their keys with them; `guccho up` starts them again, empty";
  }
  const auto gone = state.purge();
  if (!gone) return std::unexpected(gone.error());
  if (*gone) return "all nodes ended, all data deleted";
  return fmt::format("all nodes ended, all data deleted; {} stays, since it holds other files", state.path());
}

}  // namespace

int run(const Down& command) {
  const auto state = find_state(command.where);
  if (!state) return complain(state.error().text);
  if (const Status own = local::check_records_are_own(*state); !own) return complain(own.error().text);
  if (const auto exit_status = not_meant(command, *state)) return *exit_status;
  // An operator that runs ends; then nobody starts anything any more.
  if (auto asked = state->ask_down(); !asked) return complain(asked.error().text);
  Result<local::StateDir::Leader> leader = fail("");
  if (!wait_until(kOperatorEnds, [&] { return bool(leader = state->lead()); })) return complain(leader.error().text);

  // A program is wanted only for a node whose supervisor was killed; if there is none, that place says so.
  const auto program = find_node_program("", state->node_program());
  std::string said;
  local::LocalBackend backend(*state, program.value_or("guccho-node"), [&](const Event& event) {
    if (event.message != said) complain(event.message);
    said = event.message;
  });
  Status problem;
  const auto all_ended = [&] {
    const auto stopped = backend.stop_all();
    problem = stopped ? Status() : Status(std::unexpected(stopped.error()));
    return stopped && *stopped;
  };
  if (!wait_until(kNodesEnd, all_ended)) {
    return complain(problem ? "still running: " + still_running(*state) : problem.error().text);
  }
  if (const Status ended = end_unrecorded_nodes(*state); !ended) return complain(ended.error().text);
  const auto done = finish(*state, command.purge);
  if (!done) return complain(done.error().text);
  std::puts(printable(*done).c_str());
  return 0;
}

}  // namespace guccho::ops::app
