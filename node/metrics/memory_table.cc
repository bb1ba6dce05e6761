// Registry rows about the memory account and the memory limit.
#include "node/metrics/tables.h"

namespace guccho::metrics {
namespace {

using enum Section;

struct AccountPart {
  const char* name;
  uint64_t MemoryAccount::* bytes;
};
constexpr AccountPart kAccountParts[] = {
    {"data", &MemoryAccount::data},           {"fragmentation", &MemoryAccount::fragmentation},
    {"clients", &MemoryAccount::clients},     {"replication", &MemoryAccount::replication},
    {"snapshots", &MemoryAccount::snapshots}, {"loads", &MemoryAccount::loads},
    {"scripts", &MemoryAccount::scripts},     {"queues", &MemoryAccount::queues},
    {"threads", &MemoryAccount::threads},     {"program", &MemoryAccount::program},
    {"other", &MemoryAccount::other},
};

Value account_lines(const Snapshot& s) {
  Lines lines;
  for (const AccountPart& part : kAccountParts) {
    lines.emplace_back(std::string("mem_account_") + part.name, std::to_string(s.memory.account.*part.bytes));
  }
  return lines;
}

Value account_samples(const Snapshot& s) {
  std::vector<Sample> samples;
  for (const AccountPart& part : kAccountParts) {
    samples.push_back({{{"part", part.name}}, static_cast<double>(s.memory.account.*part.bytes)});
  }
  return samples;
}

constexpr Metric kMemoryTable[] = {
    info_only(kMemory, "mem_account_", account_lines),
    info_only(kMemory, "mem_account_total", GUCCHO_READ(s.memory.account.total())),
    family("guccho_memory_account_bytes", Type::kGauge, "Resident memory by its parts", account_samples),
    gauge(kMemory, "mem_kernel", "guccho_memory_kernel_bytes", "Memory of the kernel that counts against the limit",
          GUCCHO_READ(s.memory.account.kernel)),
    gauge(kMemory, "mem_limit", "guccho_memory_limit_bytes", "The limit of the whole process; 0: none",
          GUCCHO_READ(s.memory.account.limit)),
    gauge(kMemory, "mem_data_limit", "guccho_memory_data_limit_bytes",
          "Room for data now: maxmemory, or less near the limit; 0: no limit",
          GUCCHO_READ(s.memory.account.data_limit)),
    gauge(kMemory, "mem_pressure", "guccho_memory_pressure",
          "0: none; 1: the node gives memory back; 2: writers wait; 3: above the ceiling",
          GUCCHO_READ(s.memory.account.pressure)),
    counter(kGuccho, "memory_waits", "guccho_memory_waits_total", "Times that a client waited at the memory limit",
            GUCCHO_READ(s.workers.memory_waits)),
    counter(kGuccho, "memory_refusals", "guccho_memory_refusals_total",
            "Writes, requests and replies that the memory limit had no room for",
            GUCCHO_READ(s.workers.memory_refusals)),
};

}  // namespace

std::span<const Metric> memory_table() {
  return kMemoryTable;
}

}  // namespace guccho::metrics
