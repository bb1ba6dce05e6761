// Reads the long value of a SET from the socket straight into the store, which saves its second copy.
//
// The request keeps a gap of the value's size in the query buffer. The gap ends within the same call: either the
// command has run, or the value is copied into the gap. So the kernel first collects the whole value, at most until
// the worker's next timer.
#include <sys/ioctl.h>
#include <sys/socket.h>

#include <algorithm>
#include <charconv>

#include "node/runtime/worker/connection/read_ahead.h"
#include "node/runtime/worker/connection/request_reader.h"
#include "node/slots/slots.h"
#include "node/store/incoming_value.h"

namespace guccho::runtime {
namespace {

struct SetHead {
  std::string_view key;
  size_t value_offset = 0;
  size_t value_size = 0;
};

// Consumes a line such as "$5\r\n".
std::optional<size_t> take_length(std::string_view& bytes, char type) {
  size_t length = 0;
  if (!bytes.starts_with(type)) return std::nullopt;
  const auto [end, error] = std::from_chars(bytes.data() + 1, bytes.data() + bytes.size(), length);
  bytes.remove_prefix(static_cast<size_t>(end - bytes.data()));
  if (error != std::errc() || !bytes.starts_with("\r\n")) return std::nullopt;
  bytes.remove_prefix(2);
  return length;
}

std::optional<std::string_view> take_bulk(std::string_view& bytes) {
  const std::optional<size_t> length = take_length(bytes, '$');
  if (!length || bytes.size() < 2 || *length > bytes.size() - 2) return std::nullopt;
  const std::string_view bulk = bytes.substr(0, *length);
  bytes.remove_prefix(*length + 2);
  return bulk;
}

// The result is a hint. The parser checks the request before it runs.
std::optional<SetHead> read_set_head(std::string_view request) {
  std::string_view rest = request;
  const size_t count = take_length(rest, '*').value_or(0);
  const std::string_view name = take_bulk(rest).value_or("");
  const bool has_time = commands::equals_ignore_case("setex", name) || commands::equals_ignore_case("psetex", name);
  if (count < (has_time ? 4U : 3U) || (!has_time && !commands::equals_ignore_case("set", name))) return std::nullopt;
  const std::optional<std::string_view> key = take_bulk(rest);
  if (!key || (has_time && !take_bulk(rest))) return std::nullopt;
  const std::optional<size_t> size = take_length(rest, '$');
  if (!size) return std::nullopt;
  return SetHead{*key, request.size() - rest.size(), *size};
}

size_t received_bytes(const net::Stream& stream) {
  int bytes = 0;
  return ::ioctl(stream.fd(), FIONREAD, &bytes) == 0 ? static_cast<size_t>(bytes) : 0;
}

// The next ordinary read finds the end of the connection.
size_t read_received(ClientSocket& socket, char* into, size_t most) {
  const net::IoResult result = socket.read(into, most);
  return result.status == net::IoStatus::kDone ? result.bytes : 0;
}

// The value counts as used memory before its command is admitted, and that must not change the verdict.
bool stays_below_maxmemory(WorkerState& worker, size_t size) {
  const uint64_t most = worker.config().maxmemory;
  return most == 0 || worker.node().workers.data_memory() + store::SlabAllocator::footprint(size) <= most;
}

}  // namespace

// The kernel also reports a socket whose buffer is full, or whose client has left.
bool RequestReader::wake_at(size_t received) {
  const int mark = static_cast<int>(received);
  awaits_value_ = ::setsockopt(c_.socket.stream().fd(), SOL_SOCKET, SO_RCVLOWAT, &mark, sizeof mark) == 0 && mark > 1;
  return awaits_value_;
}

bool RequestReader::read_directly(bool has_waited) {
  if (!read_once(query_.reserve(kFirstRead), kFirstRead)) return true;
  const std::optional<SetHead> head = read_set_head(query_.view());
  if (!head || head->value_size < kLeastDirect || head->value_size > kLongRead) return false;
  const Slot slot = key_slot(head->key);
  WorkerState& worker = c_.home();
  Partition& partition = worker.partition_of(slot);
  store::Keyspace* const data = partition.databases.find(c_.db);
  const size_t present = query_.size() - head->value_offset;
  const size_t missing = head->value_size - present;
  // In a nested turn, a script may be using the keyspace.
  if (data == nullptr || !c_.uses().read_ahead.is_gathering() || !worker.routes().served.contains(slot) ||
      !stays_below_maxmemory(worker, head->value_size)) {
    return false;
  }
  if (received_bytes(c_.socket.stream()) <= missing) {
    tries_direct_read_ = !has_waited && wake_at(missing + 1);
    return tries_direct_read_;
  }
  if (!worker.held().exchange_for(PartitionSet::of(partition.index), HeldPartitions::Length::kUnknown)) return false;

  const HeldPartitions::Pin pin(worker.held());
  const store::IncomingValue value(*data, head->value_size);
  char* const gap = query_.reserve(missing + kFirstRead);
  char* const rest = std::copy_n(gap - present, present, value.bytes().data());
  const size_t arrived = read_received(c_.socket, rest, missing);
  const size_t tail = arrived == missing ? read_received(c_.socket, gap + missing, kFirstRead) : 0;
  if (!take_input(arrived + tail)) return true;
  if (!dispatch_with({value.bytes().data(), head->value_size}, head->value_offset))
    std::copy_n(rest, arrived, const_cast<char*>(query_.data()) + head->value_offset + present);
  return true;
}

bool RequestReader::dispatch_with(std::string_view value, size_t offset) {
  std::array<std::string_view, 8> room;
  if (c_.awaits_moving || !may_dispatch(reply_limit()) ||
      parser_.next(query_.view(), limits()) != resp::ParseStatus::kCommand || parser_.args().size() > room.size()) {
    return false;
  }
  const std::span args(room.data(), parser_.args().size());
  std::ranges::transform(parser_.args(), args.begin(),
                         [&](std::string_view arg) { return arg.data() == query_.data() + offset ? value : arg; });
  room_.note_whole_request();
  processing_ = true;
  const Dispatched done = dispatch(args, {.spec = commands::resolve(args)}, 0);
  processing_ = false;
  if (done == Dispatched::kLater) return false;
  consume_request(parser_.consumed(), args.size());
  return true;
}

}  // namespace guccho::runtime
