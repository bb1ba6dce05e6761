// A client's input: reads it, parses it, and hands each command over while the connection may run commands.
#pragma once

#include "node/resp/parser.h"
#include "node/runtime/worker/connection/command_handler.h"
#include "node/runtime/worker/connection/request_room.h"

namespace guccho::runtime {

class RequestReader {
 public:
  static constexpr size_t kReadChunk = 16 * 1024;
  // A connection reads so little until one read fills it. Most connections of a pool never send more at once.
  static constexpr size_t kFirstRead = 1024;
  // A larger argument is read straight to its full size.
  static constexpr size_t kBigArgument = 32 * 1024;
  // Read at a time while writers wait for memory.
  static constexpr size_t kSmallRead = 2 * 1024;
  // Read in one turn of the loop otherwise: commands that run in one go.
  static constexpr size_t kMostRead = 32 * 1024;

  // After a request of this size, the next ones are read in long stretches through the worker's spare buffer. Many
  // short arguments gain nothing by that, and a request above kLongRead goes into a buffer of its own size.
  static constexpr size_t kLongRequest = 4 * 1024;
  static constexpr size_t kLongArgument = 256;  // on average
  static constexpr size_t kLongRead = 320 * 1024;
  // From this size on, a saved copy outweighs the further system calls of direct_read.cc.
  static constexpr size_t kLeastDirect = 128 * 1024;

  // In place of proto-max-bulk-len, which the router's own node has applied.
  static constexpr uint64_t kMostRoutedBulk = uint64_t{4} << 30;

  explicit RequestReader(Connection& connection) : c_(connection) {}

  void read_input();
  // The rest of a long value is read as it comes, so that a slow sender does not look idle.
  void stop_awaiting_value() {
    if (awaits_value_) tries_direct_read_ = wake_at(1);
  }
  // A command of this connection runs: its buffers must be left alone.
  bool processing() const { return processing_; }
  // That command is a script, and this is a turn within its turn.
  bool is_interrupted() const;
  // Dispatches what has been read, as far as it may.
  void process();
  // Parses the head of what has been read for a process() later in this turn. False: there is nothing to parse, or
  // process() would not run it now.
  bool look_ahead(Ahead& ahead);

  RequestRoom& room() { return room_; }
  const RequestRoom& room() const { return room_; }
  resp::Buffer& query() { return query_; }
  const resp::Buffer& query() const { return query_; }
  bool is_empty() const { return query_.empty() && !parser_.inside_command(); }
  size_t spare_bytes() const { return query_.capacity() - query_.size() + parser_.argument_bytes(); }
  // Gives the memory above `limit` back, if no input waits.
  void shrink(size_t limit) {
    query_.shrink(limit);
    if (!processing_) parser_.shrink();  // a script that runs now has its arguments there
  }

 private:
  // False: more input may wait.
  bool read_little();
  void read_long_requests(bool has_waited);
  // False: the request is not suited, and only its head was read.
  bool read_directly(bool has_waited);
  // Sets how many received bytes make the socket readable. Returns whether that is now more than one.
  bool wake_at(size_t received);
  // Runs the first request, with `value` in place of its argument at `offset`. False: the request has not run.
  bool dispatch_with(std::string_view value, size_t offset);
  size_t reply_limit() const;
  // Holds the connection if its replies exceed the limit.
  bool may_dispatch(size_t reply_limit);
  // `marks` are those that were parsed together with the request.
  Dispatched dispatch(std::span<const std::string_view> args, const Ahead::Command& known, resp::Marks marks);
  void consume_request(size_t bytes, size_t arguments);
  // False: nothing came, or the connection has ended.
  bool read_once(char* into, size_t most);
  // Commits bytes that were read. False: they exceed the limit, and the connection closes.
  bool take_input(size_t bytes);
  // What was found already, then the rest of the buffer.
  void dispatch_all(Ahead& ahead);
  bool over_query_limit() const;
  resp::ParserLimits limits() const;

  Connection& c_;
  resp::Buffer query_;
  resp::CommandParser parser_;
  Ahead* ahead_ = nullptr;  // what look_ahead() found, until the next look at the buffer
  resp::Marks marks_ = 0;   // of the next request, if they were parsed without it
  bool processing_ = false;
  bool is_in_nested_turn_ = false;  // the commands that run now
  uint8_t short_requests_ = 0;      // since the last long one
  bool sends_long_values_ = false;  // by its last requests
  bool tries_direct_read_ = false;  // likewise
  bool awaits_value_ = false;       // see wake_at()
  bool sends_little_ = true;        // no read has filled its buffer
  RequestRoom room_{c_, query_, parser_};
};

}  // namespace guccho::runtime
