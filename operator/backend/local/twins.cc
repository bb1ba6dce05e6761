// Finds the supervisors of this machine by their command lines in /proc.
#include "operator/backend/local/twins.h"

#include <fmt/format.h>

#include <filesystem>
#include <optional>
#include <set>
#include <string>

#include "node/supervise/files.h"

namespace guccho::ops::local {
namespace {

// The state directory of a process that runs `guccho-node --supervise STATE/nodes/S-O`, unless it is `own`.
std::optional<std::string> other_directory_of(const std::filesystem::path& process, const StateDir& own) {
  constexpr std::string_view kMode("\0--supervise\0", 13);
  const std::string line = supervise::read_file(process / "cmdline").value_or("");
  const size_t mode = line.find(kMode);
  if (mode == std::string::npos) return std::nullopt;
  const std::filesystem::path place(line.c_str() + mode + kMode.size());
  const std::filesystem::path directory = place.parent_path().parent_path();
  std::error_code error;
  if (place.parent_path().filename() != "nodes" || std::filesystem::equivalent(directory, own.path(), error)) {
    return std::nullopt;
  }
  return directory.string();
}

bool shares_network(const std::filesystem::path& process) {
  std::error_code error;
  return std::filesystem::equivalent(process / "ns/net", "/proc/self/ns/net", error);
}

std::string uid_of(const StateDir& state) {
  const auto resource = state.resource();
  return resource && *resource ? (*resource)->uid : "";
}

std::unexpected<Error> refuse_twin(const StateDir& state, const std::string& other) {
  return fail(fmt::format(
      "{0} and {1} are copies of one cluster, and the nodes of {1} run. Nothing was done. End them with `guccho down "
      "--state {1}`, or read the keys of a copy with `guccho restore --from {0}/nodes/0-0/data`",
      state.path(), other));
}

}  // namespace

Status check_records_are_own(const StateDir& state) {
  for (const InstanceId id : state.places().value_or(std::vector<InstanceId>())) {
    const Result<PlaceFacts> facts = state.facts(id);
    if (!facts || facts->supervisor != supervise::Presence::kRunning) continue;
    const auto other = other_directory_of(fmt::format("/proc/{}", facts->record->supervisor.pid), state);
    if (!other) continue;
    if (StateDir(*other).exists()) return refuse_twin(state, *other);
    return fail(
        fmt::format("{} was moved while its nodes ran, and they still use {}. Nothing was done. Move it back, end the "
                    "nodes with `guccho down`, and move it then",
                    state.path(), *other));
  }
  return {};
}

Status check_no_twin_runs(const StateDir& state) {
  if (Status own = check_records_are_own(state); !own) return own;
  const std::string uid = uid_of(state);
  if (uid.empty()) return {};
  std::set<std::string> others;
  std::error_code error;
  for (std::filesystem::directory_iterator it("/proc", error), end; !error && it != end; it.increment(error)) {
    const auto other = other_directory_of(it->path(), state);
    if (other && shares_network(it->path())) others.insert(*other);
  }
  for (const std::string& other : others) {
    if (uid_of(StateDir(other)) == uid) return refuse_twin(state, other);
  }
  return {};
}

}  // namespace guccho::ops::local
