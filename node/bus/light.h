// Light frames pass between Guccho nodes. They share a link with whole messages, and have no header of 2 kB. They carry
// pub/sub (docs/internals/pubsub.md), shortened messages (delta.h) and shared settings.
#pragma once

#include <cstdint>
#include <expected>
#include <string>
#include <string_view>

#include "node/bus/codec.h"

namespace guccho::bus {

struct LightFrame {
  // The values are the wire's.
  enum class Type : uint8_t {
    // From the node that opened the link.
    kListen = 1,  // asks for the receiver's subscriptions, as long as they cost at most `number` bytes
    kMessage = 2,
    kShardMessage = 3,
    // From the node that accepted it. `number` is the change in the count of the subscribers of `name`.
    kChannel = 4,
    kShardChannel = 5,
    kPattern = 6,
    kComplete = 7,  // all present subscriptions were sent
    kTooMany = 8,   // the subscriptions that were sent are void, and no further ones follow
    // From both: `number` changes have arrived on this link, or the messages up to that number. The first kind has the
    // age of the sender's last skip as its `name`.
    kReceipt = 9,
    // From both: a whole message of `number` bytes, as its differences from the last heartbeat (delta.h).
    kDelta = 10,
    kHeartbeatDelta = 11,
    // From the node that accepted a link in plain text: open it again with a key (node/guard).
    kProofRequired = 12,
    // From both (node/settings/exchange.h).
    kSetting = 13,
    kSettingsSummary = 14,
    // Release 0.5 lacks the rest. From the node that opened the link: the next frame of its stream has this `number`.
    // `name` is the stream's ID, and the age of the sender's last skip.
    kStream = 15,
    // Frames of a stream, as the two kinds of messages are.
    kEvent = 16,
    kLossOfChannel = 17,
    kLossOfEvents = 18,
    kLossOfAll = 19,
    kLapse = 20,    // from its lapse `number` on, the sender does not wait for the nodes in `name`
    kOwed = 21,     // the receiver was named in that lapse. `name` is the debtor's ID and incarnation
    kSettled = 22,  // all messages up to the sender's lapse `number` precede this frame
    // As kChannel and kPattern, for keyspace events.
    kEventChannel = 23,
    kEventPattern = 24,
  };

  Type type = Type::kReceipt;
  int64_t number = 0;
  std::string_view name = {};
  std::string_view text = {};  // of a message or a setting
};

// For bytes that Framer has returned.
bool is_light(std::string_view bytes);
// The views point into `bytes`.
std::expected<LightFrame, Reject> decode_light(std::string_view bytes);
void append_light(std::string& out, const LightFrame& frame);

}  // namespace guccho::bus
