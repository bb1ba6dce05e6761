// Finds the runs in which two messages differ, and applies them.
#include "node/bus/delta.h"

#include <algorithm>
#include <array>
#include <cstring>

#include "node/bus/wire.h"

namespace guccho::bus {
namespace {

constexpr size_t kLongestMessage = UINT16_MAX;

struct RunHead {
  wire::Be16 unchanged;
  wire::Be16 length;
};

// The first position from `at` on where the two differ, or where one of them ends.
size_t skip_equal(std::string_view a, std::string_view b, size_t at) {
  constexpr size_t kBlock = 32;
  const size_t end = std::min(a.size(), b.size());
  while (at + kBlock <= end && std::memcmp(&a[at], &b[at], kBlock) == 0) at += kBlock;
  while (at < end && a[at] == b[at]) ++at;
  return at;
}

std::string runs_of(std::string_view bytes, std::string_view reference) {
  std::string runs;
  size_t done = 0;
  for (size_t begin = skip_equal(bytes, reference, 0); begin < bytes.size();) {
    // A gap that is shorter than a head stays within the run.
    size_t end = begin;
    size_t next = begin;
    while (next < bytes.size() && next - end <= sizeof(RunHead)) {
      end = next < reference.size() ? next + 1 : bytes.size();
      next = skip_equal(bytes, reference, end);
    }
    RunHead head{};
    head.unchanged.set(static_cast<uint16_t>(begin - done));
    head.length.set(static_cast<uint16_t>(end - begin));
    runs.append(reinterpret_cast<const char*>(&head), sizeof head).append(bytes.substr(begin, end - begin));
    done = end;
    begin = next;
  }
  return runs;
}

}  // namespace

std::string_view Delta::reference() const {
  static constexpr std::array<char, sizeof(wire::Header)> kZeros{};
  return heartbeat_.empty() ? std::string_view(kZeros.data(), kZeros.size()) : heartbeat_;
}

std::string Delta::shorten(const Message& message) {
  using Type = LightFrame::Type;
  std::string bytes = encode(message);
  if (bytes.size() <= kLongestMessage) {
    const bool is_heartbeat = std::holds_alternative<PingBody>(message.body);
    const std::string runs = runs_of(bytes, reference());
    const LightFrame frame{is_heartbeat ? Type::kHeartbeatDelta : Type::kDelta, std::ssize(bytes), runs};
    if (is_heartbeat) heartbeat_ = bytes;
    bytes.clear();
    append_light(bytes, frame);
  }
  return bytes;
}

std::expected<std::string, Reject> Delta::expand(const LightFrame& frame) {
  const auto size = static_cast<size_t>(frame.number);
  if (size < sizeof(wire::Header) || size > kLongestMessage) return std::unexpected(Reject::kBadLength);
  std::string bytes(reference().substr(0, size));
  bytes.resize(size);
  size_t at = 0;
  for (std::string_view runs = frame.name; !runs.empty();) {
    RunHead head{};
    if (runs.size() < sizeof head) return std::unexpected(Reject::kBadLength);
    std::memcpy(&head, runs.data(), sizeof head);
    runs.remove_prefix(sizeof head);
    at += head.unchanged.get();
    const size_t length = head.length.get();
    if (length > runs.size() || at + length > size) return std::unexpected(Reject::kBadLength);
    at += runs.copy(&bytes[at], length);
    runs.remove_prefix(length);
  }
  if (frame.type == LightFrame::Type::kHeartbeatDelta) heartbeat_ = bytes;
  return bytes;
}

}  // namespace guccho::bus
