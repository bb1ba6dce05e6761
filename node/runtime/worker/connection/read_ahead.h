// Fetches the memory of many commands before the first one runs. read_ahead.cc says why.
#pragma once

#include <array>
#include <span>
#include <utility>
#include <vector>

#include "node/runtime/worker/connection/connection.h"
#include "node/runtime/worker/core/worker_state.h"

namespace guccho::runtime {

class ReadAhead {
 public:
  // The input of so many connections is read before the first command runs: enough for the memory to arrive while the
  // next one is read. No more have their turn at once, so that replies leave soon and turns stay short.
  static constexpr size_t kGathered = 16;

  explicit ReadAhead(WorkerState& worker) : worker_(worker) {}

  // Before the commands are dispatched: fetches the memory that they will need, and notes their first arguments.
  void prefetch(Ahead& ahead, Database db);

  bool is_gathering() const { return gathering_; }
  void set_gathering(bool gathering) { gathering_ = gathering; }
  // While gathering: puts the connection's commands off until the input of others is read too. False: dispatch them
  // now.
  bool gather(Connection& connection);
  void run_gathered();
  void run_rest_of_gathered();
  // For a nested turn, which may read into the buffers that are noted here. Returns whether gathering was on.
  bool interrupt() {
    expected_.clear();
    partitions_ = {};
    return std::exchange(gathering_, false);
  }

 private:
  struct Gathered {
    Connection* connection = nullptr;
    Ahead ahead;
  };

  void expect(Ahead& ahead, Database db);
  void expect(Ahead::Command& command, std::span<const std::string_view> args, Slot slot, Database db);
  void expect_further_keys(const commands::CommandSpec& spec, std::span<const std::string_view> args, Database db);
  void fetch_expected();
  void fetch_briefly();

  WorkerState& worker_;
  bool gathering_ = false;
  size_t gathered_count_ = 0;
  size_t gathered_run_ = 0;  // how many of these have had their turn
  std::vector<Ahead::Command*> expected_;
  PartitionSet partitions_;                  // of these
  std::array<Ahead::Command, 256> further_;  // for keys behind the first argument
  size_t further_count_ = 0;
  std::array<Gathered, kGathered> gathered_;
};

}  // namespace guccho::runtime
