// Converts between frames and what they carry.
#include "node/pubsub/frames.h"

#include <algorithm>
#include <array>
#include <utility>

namespace guccho::pubsub {
namespace {

// In the order of Message::Kind, and of Topic::Kind.
constexpr std::array kMessageTypes = {Frame::Type::kMessage,       Frame::Type::kShardMessage, Frame::Type::kEvent,
                                      Frame::Type::kLossOfChannel, Frame::Type::kLossOfEvents, Frame::Type::kLossOfAll};
constexpr std::array kTopicTypes = {Frame::Type::kChannel, Frame::Type::kShardChannel, Frame::Type::kPattern,
                                    Frame::Type::kEventChannel, Frame::Type::kEventPattern};

// Any age from this one on means never.
constexpr uint64_t kNever = uint64_t{1} << 60;

}  // namespace

std::string bytes_of(const Frame& frame) {
  std::string bytes;
  bus::append_light(bytes, frame);
  return bytes;
}

Frame frame_of(const Message& message) {
  return {.type = kMessageTypes[std::to_underlying(message.kind)], .name = message.channel, .text = message.text};
}

std::optional<Message> message_in(const Frame& frame) {
  const auto* type = std::ranges::find(kMessageTypes, frame.type);
  if (type == kMessageTypes.end()) return std::nullopt;
  return Message{static_cast<Message::Kind>(type - kMessageTypes.begin()), frame.name, frame.text};
}

Frame frame_of(const Topic& topic, int64_t by) {
  return {kTopicTypes[std::to_underlying(topic.kind)], by, topic.name};
}

std::optional<Topic> topic_in(const Frame& frame) {
  const auto* type = std::ranges::find(kTopicTypes, frame.type);
  if (type == kTopicTypes.end()) return std::nullopt;
  return Topic{static_cast<Topic::Kind>(type - kTopicTypes.begin()), std::string(frame.name)};
}

std::string print_number(uint64_t number) {
  std::string bytes;
  for (int shift = 56; shift >= 0; shift -= 8) bytes += static_cast<char>(number >> shift);
  return bytes;
}

std::optional<uint64_t> take_number(std::string_view& fields) {
  uint64_t number = 0;
  if (fields.size() < sizeof number) return std::nullopt;
  for (const char byte : fields.substr(0, sizeof number)) number = number << 8 | static_cast<uint8_t>(byte);
  fields.remove_prefix(sizeof number);
  return number;
}

std::optional<NodeId> take_node(std::string_view& fields) {
  const std::optional<NodeId> node = NodeId::parse(fields.substr(0, NodeId::kLength));
  if (node) fields.remove_prefix(NodeId::kLength);
  return node;
}

std::string print_age(Instant time, Instant now) {
  return print_number(time == Instant::min() ? kNever : static_cast<uint64_t>((now - std::min(time, now)).count()));
}

std::optional<Instant> take_time(std::string_view& fields, Instant now) {
  return take_number(fields).transform(
      [now](uint64_t age) { return age >= kNever ? Instant::min() : now - Micros(static_cast<int64_t>(age)); });
}

}  // namespace guccho::pubsub
