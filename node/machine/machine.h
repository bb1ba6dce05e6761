// What this machine or container offers, and files as a whole.
#pragma once

#include <string>
#include <vector>

#include "node/base/result.h"
#include "node/config/config.h"
#include "node/config/limits.h"

namespace guccho::machine {

// The paths that match a pattern of glob(7), in the order of LC_COLLATE; none when none does, or the directory cannot
// be read.
std::vector<std::string> matching_files(const std::string& pattern);

// The smallest limits of this process' control group and of all above it, up to the root that it can see. `mount`: of
// the control groups, usually /sys/fs/cgroup; `own_groups`: what /proc/self/cgroup says.
config::ContainerLimits limits_of_groups(const std::string& mount, const std::string& own_groups);

// The smallest memory limit of those groups, and the kernel's memory in the group that has it. The limit is 0 without
// one.
struct ContainerMemory {
  uint64_t limit = 0;
  config::KernelMemory kernel;
};
ContainerMemory memory_of_groups(const std::string& mount, const std::string& own_groups);
ContainerMemory memory_of_this_container();

// Raises the process' limit of file descriptors for so many clients, as far as it may. Returns how many of them fit
// beside what the node keeps back for files, the bus and replication.
uint32_t make_room_for_clients(uint32_t clients);

// The present limit of file descriptors; 0 if it cannot be read.
uint64_t most_open_files();

// Workers and maxmemory from the control group's limits, else from the machine.
config::Config defaults_of_this_machine();

}  // namespace guccho::machine
