// A walk over the strings of a payload.
#include "node/commands/keys/restored_size.h"

#include <algorithm>

#include "node/commands/room.h"
#include "node/rdb/format.h"
#include "node/rdb/input.h"
#include "node/rdb/modules.h"

namespace guccho::commands {
namespace {

using rdb::Shape;

// Passes one string, and returns the memory that it takes once unpacked.
uint64_t pass_string(rdb::Input& in) {
  constexpr uint8_t kCompressed = 0xc0 | static_cast<uint8_t>(rdb::StringEncoding::kLzf);
  constexpr uint64_t kMostExpansion = 264;  // the reader refuses more
  const uint8_t first = in.peek_u8();
  if (first < 0xc0) return kElementOverhead + in.plain_string().value_or("").size();
  if (first != kCompressed) return kElementOverhead + in.string().size();
  in.u8();
  const uint64_t packed = in.length();
  const uint64_t size = in.length();
  return kElementOverhead + std::min(size, in.take(packed).size() * kMostExpansion);
}

uint64_t pass_element(rdb::Input& in, const rdb::TypeInfo& type) {
  const Shape shape = type.shape;
  if (shape == Shape::kNodes || shape == Shape::kTimedPairs) in.length();
  uint64_t bytes = pass_string(in);
  if (shape == Shape::kPairs || shape == Shape::kTimedPairs || shape == Shape::kTriples || shape == Shape::kOwn) {
    bytes += pass_string(in);
  }
  if (shape == Shape::kScored || shape == Shape::kTextScored) in.score(shape == Shape::kScored);
  if (shape == Shape::kTriples) in.take(8);
  return bytes;
}

// A value exists twice while it is stored. JSON text is parsed and packed besides, and a big object has an index.
uint64_t pass_module_value(rdb::Input& in) {
  const rdb::TypeInfo* form = rdb::find_module_form(in.length());
  const uint64_t copies = form != nullptr && form->module_type == store::Type::kJson ? 4 : 2;
  uint64_t bytes = 0;
  for (auto tag = rdb::ModuleTag{in.length()}; tag != rdb::ModuleTag::kEnd; tag = rdb::ModuleTag{in.length()}) {
    if (tag == rdb::ModuleTag::kString) {
      bytes += pass_string(in);
    } else if (tag == rdb::ModuleTag::kDouble) {
      in.take(sizeof(double));
    } else {
      in.length();
    }
  }
  return copies * bytes;
}

}  // namespace

uint64_t bytes_to_restore(std::string_view payload) {
  constexpr size_t kFooterBytes = 2 + 8;  // the version and the checksum
  const auto version = static_cast<int>(rdb::Input(payload.substr(payload.size() - kFooterBytes)).little_endian(2));
  rdb::Input in(payload.substr(0, payload.size() - kFooterBytes));
  const rdb::TypeInfo* type = rdb::type_info(in.u8(), version);
  if (type != nullptr && type->type == static_cast<uint8_t>(rdb::ValueType::kModule))
    return payload.size() + pass_module_value(in);
  if (type == nullptr || type->shape == Shape::kUnsupported) return 0;
  if (type->shape == Shape::kTimedPairs || type->shape == Shape::kTimedString) in.take(8);
  const bool single = type->shape == Shape::kOneString || type->shape == Shape::kTimedString;
  uint64_t bytes = 0;
  for (uint64_t left = single ? 1 : in.length(); left > 0 && in.whole(); --left) bytes += pass_element(in, *type);
  // The rest holds the groups of a stream.
  bytes += 4 * (payload.size() - in.position());
  // The reader copies the payload, and the value exists twice while it is stored.
  return payload.size() + 2 * bytes;
}

}  // namespace guccho::commands
