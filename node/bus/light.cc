// Reads and writes light frames.
#include "node/bus/light.h"

#include <cstring>
#include <utility>

#include "node/bus/wire.h"

namespace guccho::bus {
namespace {

using Type = LightFrame::Type;

bool has_text(Type type) {
  return type == Type::kMessage || type == Type::kShardMessage || type == Type::kEvent || type == Type::kSetting;
}

}  // namespace

bool is_light(std::string_view bytes) {
  return bytes.starts_with(std::string_view(wire::kLightSignature, sizeof wire::kLightSignature));
}

std::expected<LightFrame, Reject> decode_light(std::string_view bytes) {
  wire::Light head{};
  if (bytes.size() < sizeof head) return std::unexpected(Reject::kTooShort);
  std::memcpy(&head, bytes.data(), sizeof head);
  if (!is_light(bytes)) return std::unexpected(Reject::kBadSignature);
  if (head.total_length.get() != bytes.size()) return std::unexpected(Reject::kBadLength);
  if (head.type < std::to_underlying(Type::kListen) || head.type > std::to_underlying(Type::kEventPattern))
    return std::unexpected(Reject::kUnknownType);
  const auto type = static_cast<Type>(head.type);
  const uint64_t number = head.number.get();
  const std::string_view rest = bytes.substr(sizeof head);
  if (!has_text(type)) return LightFrame{.type = type, .number = static_cast<int64_t>(number), .name = rest};
  if (number > rest.size()) return std::unexpected(Reject::kBadText);
  return LightFrame{.type = type, .name = rest.substr(0, number), .text = rest.substr(number)};
}

void append_light(std::string& out, const LightFrame& frame) {
  wire::Light head{};
  std::memcpy(head.signature, wire::kLightSignature, sizeof head.signature);
  head.total_length.set(static_cast<uint32_t>(sizeof head + frame.name.size() + frame.text.size()));
  head.type = std::to_underlying(frame.type);
  head.number.set(has_text(frame.type) ? frame.name.size() : static_cast<uint64_t>(frame.number));
  if (out.empty()) out.reserve(head.total_length.get());
  out.append(reinterpret_cast<const char*>(&head), sizeof head).append(frame.name).append(frame.text);
}

}  // namespace guccho::bus
