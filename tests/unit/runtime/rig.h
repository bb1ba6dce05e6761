// Real workers without threads: the test takes their turns, and talks to them through sockets.
#pragma once

#include <gtest/gtest.h>

#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include "node/base/descriptor.h"
#include "node/runtime/worker/worker.h"
#include "tests/unit/commands/harness.h"

namespace guccho::runtime::testing {

// The client's end of a connection.
struct Client {
  Descriptor socket;
  uint64_t id = 0;

  // Inline commands, separated by ';'.
  void write(std::string_view commands) const;
  // As many of these bytes as the socket takes; returns the rest.
  std::string_view write_some(std::string_view bytes) const;
  // All that has arrived, with '|' for each line end, and "closed" behind it if the other side has closed.
  std::string read() const;
  std::string read_bytes() const;
};

// A primary with two workers and all slots. Its cluster has one other primary, at 10.0.0.2:7000.
// "b" is a key of partition 0 (slot 3300), and "a" one of partition 1 (slot 15495).
class Rig : public WorkerHost, public ::testing::Test {
 protected:
  Rig();
  ~Rig() override;

  Worker& worker(uint16_t index) { return node.workers.at(index); }
  Client connect(uint16_t worker);
  void turn(uint16_t index) { worker(index).turn(Millis(0)); }
  // Turns of both workers, until any exchange between them has ended.
  void settle();
  std::string ask(const Client& client, std::string_view commands);
  // The slot goes to the other primary.
  void give_away(std::string_view key);
  void configure(const std::function<void(config::Config&)>& edit);
  // Clients' writes wait from now on, or go on.
  void pause_writes() { node.pauses.pause_by_command(wall_now(), wall_now() + Millis(3'600'000), false); }
  void unpause();

  const commands::Host& commands() override { return commands_; }
  metrics::Snapshot measure() override { return {}; }
  void tell_core(cluster::Event event) override { events.push_back(std::move(event)); }
  void submit_together(std::vector<CoreRequest>) override { ADD_FAILURE() << "there is no core"; }
  void log_grew() override {}
  bool link_to_primary_up() const override { return false; }
  uint64_t good_replicas() const override { return 0; }
  uint64_t replica_buffer_bytes() const override { return 0; }
  void client_gone(uint64_t client, bool) override { gone.push_back(client); }
  void keys_removed() override {}
  FileTrouble file_trouble(const config::Config&) const override { return trouble; }
  std::string file_refusal() const override { return "MISCONF the disk is full"; }
  const persistence::ReplyGate& aof_gate() const override { return gate_; }
  void watch_files() override {}
  void begin_save() override {}
  Status sync_aof() override { return {}; }

  NodeState node;
  FileTrouble trouble;
  std::vector<cluster::Event> events;
  std::vector<uint64_t> gone;

 private:
  void publish_view();

  commands::testing::FakeHost rest_;
  const commands::Host commands_;
  persistence::ReplyGate gate_;
  cluster::SlotTable slots_;
};

}  // namespace guccho::runtime::testing
