// Defaults that follow from the machine or the container: the number of workers and maxmemory. Pure: the caller reads
// the files and passes their contents.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "node/config/config.h"

namespace guccho::config {

// Contents of one control group's files, empty when a file does not exist. Version 2: cpu.max, memory.max; version 1:
// cpu.cfs_quota_us, cpu.cfs_period_us, memory.limit_in_bytes.
struct CgroupFiles {
  std::string cpu_max;
  std::string memory_max;
  std::string cpu_cfs_quota_us;
  std::string cpu_cfs_period_us;
  std::string memory_limit_in_bytes;
};

struct ContainerLimits {
  std::optional<double> cpus;
  std::optional<uint64_t> memory;  // bytes
};

// Unreadable contents count as no limit. A version 1 memory limit of 2^62 bytes or more means none.
ContainerLimits container_limits(const CgroupFiles& files);

// A process is in all groups above its own, too: the smaller limits hold.
ContainerLimits smaller(const ContainerLimits& a, const ContainerLimits& b);

// Memory that the kernel holds for a control group and cannot take back, from the file memory.stat of either version.
struct KernelMemory {
  uint64_t sockets = 0;
  uint64_t other = 0;  // page tables, its own objects, and files in memory
};
KernelMemory kernel_memory(const std::string& memory_stat);

// io-threads: the CPU limit rounded up, at most the machine's CPUs, at most 16, and one for each 64 MiB. maxmemory: three quarters
// of the memory limit (the rest is for buffers, replication and the process itself), none without a limit.
Config defaults_for(const ContainerLimits& limits, unsigned machine_cpus);

}  // namespace guccho::config
