// Control group files, and files as a whole.
#include "node/machine/machine.h"

#include <fcntl.h>
#include <glob.h>
#include <sched.h>
#include <sys/resource.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <functional>
#include <sstream>
#include <thread>

#include "node/base/crc.h"
#include "node/config/limits.h"
#include "node/files/data_dir.h"

namespace guccho::machine {
namespace {

std::string read_or_empty(const std::string& path) {
  return files::read_whole_file(path).value_or(std::string());
}

// The process' group in the hierarchy of a controller of version 1, or in that of version 2 (""), from the lines
// "number:controllers:/path". A path that leads out of the container's own hierarchy cannot be followed: its root is
// what there is.
std::string group_of(const std::string& own_groups, const std::string& controller) {
  std::istringstream lines(own_groups);
  for (std::string line; std::getline(lines, line);) {
    const size_t names = line.find(':') + 1;
    const size_t path = line.find(':', names) + 1;
    if (names == 0 || path == 0) continue;
    const std::string controllers = line.substr(names, path - names - 1);
    const bool is_it = controller.empty() ? controllers.empty()
                                          : ("," + controllers + ",").find("," + controller + ",") != std::string::npos;
    if (!is_it) continue;
    const std::string group = line.substr(path);
    return group.find("/..") != std::string::npos || group == "/" ? "" : group;
  }
  return "";
}

// Calls `look` with the folder of the group and with those above it. In a container whose hierarchy begins at its own
// group the path may name what is outside: then only the root is there.
void for_each_group(const std::string& mount, std::string group, const std::function<void(const std::string&)>& look) {
  for (;;) {
    look(mount + group);
    if (group.empty()) return;
    group.resize(group.rfind('/'));
  }
}

// Of the CPUs of this machine, those that the process may use.
unsigned usable_cpus() {
  cpu_set_t set;
  CPU_ZERO(&set);
  if (sched_getaffinity(0, sizeof set, &set) != 0) return std::thread::hardware_concurrency();
  return static_cast<unsigned>(CPU_COUNT(&set));
}

}  // namespace

std::vector<std::string> matching_files(const std::string& pattern) {
  glob_t found{};
  std::vector<std::string> paths;
  if (glob(pattern.c_str(), 0, nullptr, &found) == 0) paths.assign(found.gl_pathv, found.gl_pathv + found.gl_pathc);
  globfree(&found);
  return paths;
}

config::ContainerLimits limits_of_groups(const std::string& mount, const std::string& own_groups) {
  config::ContainerLimits limits;
  const auto add = [&](const config::CgroupFiles& files) {
    limits = config::smaller(limits, config::container_limits(files));
  };
  for_each_group(mount, group_of(own_groups, ""), [&](const std::string& folder) {
    add({.cpu_max = read_or_empty(folder + "/cpu.max"), .memory_max = read_or_empty(folder + "/memory.max")});
  });
  for_each_group(mount + "/cpu", group_of(own_groups, "cpu"), [&](const std::string& folder) {
    add({.cpu_cfs_quota_us = read_or_empty(folder + "/cpu.cfs_quota_us"),
         .cpu_cfs_period_us = read_or_empty(folder + "/cpu.cfs_period_us")});
  });
  for_each_group(mount + "/memory", group_of(own_groups, "memory"), [&](const std::string& folder) {
    add({.memory_limit_in_bytes = read_or_empty(folder + "/memory.limit_in_bytes")});
  });
  return limits;
}

ContainerMemory memory_of_groups(const std::string& mount, const std::string& own_groups) {
  ContainerMemory memory;
  std::string limiting;
  const auto look = [&](const std::string& folder, const config::CgroupFiles& files) {
    const uint64_t limit = config::container_limits(files).memory.value_or(0);
    if (limit == 0 || (memory.limit != 0 && limit >= memory.limit)) return;
    memory.limit = limit;
    limiting = folder;
  };
  for_each_group(mount, group_of(own_groups, ""), [&](const std::string& folder) {
    look(folder, {.memory_max = read_or_empty(folder + "/memory.max")});
  });
  for_each_group(mount + "/memory", group_of(own_groups, "memory"), [&](const std::string& folder) {
    look(folder, {.memory_limit_in_bytes = read_or_empty(folder + "/memory.limit_in_bytes")});
  });
  if (memory.limit != 0) memory.kernel = config::kernel_memory(read_or_empty(limiting + "/memory.stat"));
  return memory;
}

ContainerMemory memory_of_this_container() {
  // An empty list would name the root, whose limit is not ours.
  const std::string own_groups = read_or_empty("/proc/self/cgroup");
  return own_groups.empty() ? ContainerMemory() : memory_of_groups("/sys/fs/cgroup", own_groups);
}

uint32_t make_room_for_clients(uint32_t clients) {
  constexpr rlim_t kKeptBack = 128;
  // A client that waits at another node takes a second one, and each of a thousand nodes a few.
  const rlim_t comfortable = 2 * rlim_t{clients} + 8192;
  rlimit limit{};
  if (getrlimit(RLIMIT_NOFILE, &limit) != 0) return clients;
  const rlimit raised{.rlim_cur = std::min(comfortable, limit.rlim_max), .rlim_max = limit.rlim_max};
  if (raised.rlim_cur > limit.rlim_cur && setrlimit(RLIMIT_NOFILE, &raised) == 0) limit = raised;
  return static_cast<uint32_t>(std::min<rlim_t>(clients, limit.rlim_cur - std::min(kKeptBack, limit.rlim_cur * 3 / 4)));
}

uint64_t most_open_files() {
  rlimit limit{};
  return getrlimit(RLIMIT_NOFILE, &limit) == 0 ? limit.rlim_cur : 0;
}

config::Config defaults_of_this_machine() {
  config::Config defaults =
      config::defaults_for(limits_of_groups("/sys/fs/cgroup", read_or_empty("/proc/self/cgroup")), usable_cpus());
  defaults.kernel = crc64(0, read_or_empty("/proc/sys/kernel/random/boot_id")) >> 2;  // a count in a file's mark
  return defaults;
}

}  // namespace guccho::machine
