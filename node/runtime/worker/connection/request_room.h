// Under a memory limit: the room that a connection's long request is promised while it arrives and runs.
#pragma once

#include "node/resp/parser.h"
#include "node/runtime/worker/connection/memory_gate.h"

namespace guccho::runtime {

class Connection;

class RequestRoom {
 public:
  RequestRoom(Connection& connection, resp::Buffer& query, resp::CommandParser& parser)
      : c_(connection), query_(query), parser_(parser) {}

  // ---- while a request arrives ----
  void admit_request();
  // The request may grow to this size; 0: none has asked.
  size_t admitted() const { return admitted_; }
  UnixMillis admitted_at() const { return admitted_at_; }
  void note_read(size_t bytes) {
    if (admitted_ != 0) request_room_.shrink_promise(bytes);
  }
  // The request does not fit, so skip_request() takes the parser's place.
  bool is_skipping() const { return skipping_; }
  resp::ParseStatus skip_request(const resp::ParserLimits& limits);
  void note_whole_request();

  // ---- while it runs ----
  // When the next command first lacked memory, by nanos_now(): now, if it has not before.
  uint64_t waits_for_memory_since();
  MemoryGate::Verdict admit_transaction(const commands::CommandSpec& exec);
  // Whether the command with this number had its room promised while it arrived. It does not wait for room again: the
  // buffers of such commands may be all that keeps writers waiting.
  bool was_admitted(uint64_t command) const {
    return command == admitted_command_ && memory_pressure() != Pressure::kFull;
  }
  uint64_t promised_bytes() const { return request_room_.promised(); }
  void release_if_answered() {
    if (large_request_) [[unlikely]]
      end_large_request();
  }

 private:
  void end_large_request();

  Connection& c_;
  resp::Buffer& query_;
  resp::CommandParser& parser_;
  size_t admitted_ = 0;
  MemoryReservation request_room_;
  bool large_request_ = false;  // it has request_room_ until it is answered
  bool skipping_ = false;
  const commands::CommandSpec* skipped_command_ = nullptr;
  struct MemoryWait {
    uint64_t command = 0;  // the count of commands before the one that waits
    uint64_t since = 0;
  };
  MemoryWait memory_wait_;
  UnixMillis admitted_at_{};
  uint64_t admitted_command_ = 0;
};

}  // namespace guccho::runtime
