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

// The state directory of a process that runs `guccho-node --supervise STATE/nodes/S-O`.
std::optional<std::string> directory_of(const std::filesystem::path& process) {
  constexpr std::string_view kMode("\0--supervise\0", 13);
  const std::string line = supervise::read_file(process / "cmdline").value_or("");
  const size_t mode = line.find(kMode);
  if (mode == std::string::npos) return std::nullopt;
  const std::filesystem::path place(line.c_str() + mode + kMode.size());
  if (place.parent_path().filename() != "nodes") return std::nullopt;
  return place.parent_path().parent_path().string();
}

bool is_same_file(const std::filesystem::path& one, const std::filesystem::path& other) {
  std::error_code error;
  return std::filesystem::equivalent(one, other, error);
}

std::optional<std::string> other_directory_of(const std::filesystem::path& process, const StateDir& own) {
  const std::optional<std::string> directory = directory_of(process);
  return directory && !is_same_file(*directory, own.path()) ? directory : std::nullopt;
}

bool shares_network(const std::filesystem::path& process) {
  return is_same_file(process / "ns/net", "/proc/self/ns/net");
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

// In a container, the same path may name another directory. So each path is resolved in its process's root.
std::vector<pid_t> supervisors_of(const StateDir& state) {
  std::vector<pid_t> found;
  std::error_code error;
  for (std::filesystem::directory_iterator it("/proc", error), end; !error && it != end; it.increment(error)) {
    const std::optional<std::string> directory = directory_of(it->path());
    if (directory && is_same_file((it->path() / "root").string() + *directory, state.path())) {
      found.push_back(std::stoi(it->path().filename()));
    }
  }
  return found;
}

}  // namespace guccho::ops::local
