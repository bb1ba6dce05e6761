// The measurements of the node, for INFO, LATENCY, MEMORY, the metrics port and the admin service.
#pragma once

#include <atomic>
#include <map>
#include <span>
#include <string>
#include <string_view>

#include "node/commands/host.h"
#include "node/metrics/rate.h"
#include "node/metrics/snapshot.h"

namespace guccho::runtime {

class Node;
class NodeState;

class Diagnostics final : public commands::DiagnosticsHost {
 public:
  Diagnostics(Node& node, NodeState& state);

  // Any thread.
  metrics::Snapshot measure(bool with_histograms = true) const;
  // About ten times a second, by the control thread: the rates that INFO shows, and the peak of used memory.
  void sample_statistics();
  // Calls of commands that write, since the start.
  uint64_t write_count() const;

  std::string info(std::span<const std::string_view> sections, bool standalone) override;
  UnixMillis started() const override { return started_; }
  void reset_statistics() override;
  std::map<std::string, commands::LatencyEvent, std::less<>> latency_events() const override;
  size_t reset_latency_events(std::span<const std::string_view> names) override;
  commands::CommandLatency command_latency(const commands::CommandSpec& spec) const override;
  commands::MemoryStatus memory_status() const override;
  std::string allocator_report() const override;
  void release_free_memory() override;
  commands::SlotUsage slot_usage(Slot slot) const override;
  hotkeys::HotKeys& hot_keys() override;

 private:
  // The greatest used memory that anybody was told of, and no less than now.
  uint64_t peak_memory() const;

  Node& node_;
  NodeState& state_;
  const std::string run_id_;
  const UnixMillis started_;
  metrics::Rates rates_;
  uint64_t startup_memory_ = 0;  // of the first sample, before any thread runs
  mutable std::atomic<uint64_t> peak_memory_{0};
  std::atomic<uint64_t> writes_before_reset_{0};  // CONFIG RESETSTAT forgets the calls of commands
};

}  // namespace guccho::runtime
