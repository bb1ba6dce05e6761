// The fields of the light frames of pub/sub.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "node/bus/light.h"
#include "node/pubsub/host.h"

namespace guccho::pubsub {

using Frame = bus::LightFrame;

std::string bytes_of(const Frame& frame);

Frame frame_of(const Message& message);
std::optional<Message> message_in(const Frame& frame);
Frame frame_of(const Topic& topic, int64_t by);
std::optional<Topic> topic_in(const Frame& frame);

// Eight bytes, in network order.
std::string print_number(uint64_t number);
// Removes them from `fields`.
std::optional<uint64_t> take_number(std::string_view& fields);
std::optional<NodeId> take_node(std::string_view& fields);

// A time travels as its age, since two nodes share no clock. It arrives as a later time. Instant::min() means never.
std::string print_age(Instant time, Instant now);
std::optional<Instant> take_time(std::string_view& fields, Instant now);

}  // namespace guccho::pubsub
