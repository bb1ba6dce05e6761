// `guccho top`. It changes no mode of the terminal, so any signal may end it, and the last screen stays for copying.
#include <fmt/format.h>

#include <algorithm>
#include <chrono>
#include <csignal>
#include <cstdio>
#include <ranges>
#include <thread>

#include "operator/app/run.h"
#include "operator/app/state_path.h"
#include "operator/app/top_screen.h"
#include "operator/app/transfer_servers.h"
#include "operator/backend/local/ended_runs.h"
#include "operator/top/survey.h"

namespace guccho::ops::app {
namespace {

// The nodes of a local cluster are named by their places.
std::map<std::string, std::string> local_node_names(const Top& command) {
  std::map<std::string, std::string> names;
  if (!command.cluster.uri.empty()) return names;
  const Result<local::StateDir> state = find_state(command.where);
  if (!state) return names;
  for (const InstanceId place : state->places().value_or(std::vector<InstanceId>())) {
    if (const std::optional<NodeId> node = local::owner_of(state->data_path(place))) names[node->str()] = place.str();
  }
  return names;
}

std::string frame_of(const Top& command, const top::Overview& overview) {
  if (command.json) return top_json(overview) + "\n";
  const std::optional<TerminalSize> size = terminal_size();
  const std::vector<std::string> lines = top_lines(overview, size.value_or(TerminalSize()));
  // The sequences go to the top, clear each line before its text, and clear the rest of the screen.
  if (size && !command.once) return fmt::format("\x1b[H\x1b[K{}\n\x1b[J", fmt::join(lines, "\n\x1b[K"));
  return fmt::format("{}\n{}", fmt::join(lines, "\n"), command.once ? "" : "\n");
}

}  // namespace

int run(const Top& command) {
  (void)std::signal(SIGPIPE, SIG_IGN);
  const Result<transfer::Server> seed = cluster_of({.where = command.where, .cluster = command.cluster});
  if (!seed) return complain(seed.error().text);
  top::Survey survey(*seed);
  Result<top::Readings> before = survey.look(local_node_names(command));
  if (!before) return complain(before.error().text);
  const auto has_figures = [](const top::Reading& reading) { return !reading.info.empty(); };
  if (!before->empty() && std::ranges::none_of(*before | std::views::values, has_figures))
    return complain(before->begin()->second.problem);
  for (double seconds = command.once ? command.interval_seconds : std::min(command.interval_seconds, 0.5);;) {
    std::this_thread::sleep_for(std::chrono::duration<double>(std::exchange(seconds, command.interval_seconds)));
    Result<top::Readings> now = survey.look(local_node_names(command));
    if (!now) return complain(now.error().text);
    const std::string frame = frame_of(command, top::overview_of(*before, *now));
    if (std::fputs(frame.c_str(), stdout) < 0 || std::fflush(stdout) != 0) return kFailed;
    if (command.once) return 0;
    before = std::move(now);
  }
}

}  // namespace guccho::ops::app
