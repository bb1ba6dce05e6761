// The table of RDB value types.
#include "node/rdb/format.h"

#include <array>
#include <stdexcept>

#include "node/rdb/codec.h"
#include "node/rdb/modules.h"

namespace guccho::rdb {

namespace {

constexpr TypeInfo kUnsupportedTypes[] = {
    {6, "module value (before version 4.0)", Shape::kUnsupported},
    {7, "module value", Shape::kUnsupported},
    {22, "hash with field expiry (pre-release)", Shape::kUnsupported},
    {23, "hash with field expiry as listpack (pre-release)", Shape::kUnsupported},
    {28, "array", Shape::kUnsupported},
    {29, "hash with a template, of Redis 8.10", Shape::kUnsupported},
    {30, "hash with a template, of Redis 8.10", Shape::kUnsupported},
    {31, "hash with a template, of Redis 8.10", Shape::kUnsupported},
    {32, "hash with a template, of Redis 8.10", Shape::kUnsupported},
    {242, "template of hashes, of Redis 8.10", Shape::kUnsupported},
    {.type = 23, .name = "path hash, of Valkey 9.2", .shape = Shape::kUnsupported, .of_valkey = true},
    {.type = 24, .name = "set with members that expire, of Valkey", .shape = Shape::kUnsupported, .of_valkey = true},
    {243, "a module's metadata of a key", Shape::kUnsupported},
};

// By number. A number that means nothing has no name.
using TypeTable = std::array<TypeInfo, 256>;

// From this number on, Redis and Valkey each have their own types.
constexpr uint8_t kFirstDisputedType = 22;

TypeTable make_type_table(bool of_valkey) {
  TypeTable table{};
  const auto add = [&](std::span<const TypeInfo> forms, const Codec* codec) {
    for (const TypeInfo& form : forms) {
      if (form.module_id != 0 || (form.type >= kFirstDisputedType && form.of_valkey != of_valkey)) continue;
      if (table[form.type].codec != nullptr) throw std::logic_error("two value types have one RDB type number");
      table[form.type] = form;
      table[form.type].codec = codec;
    }
  };
  add(kUnsupportedTypes, nullptr);
  for (const Codec* codec : all_codecs()) add(codec->forms(), codec);
  return table;
}

}  // namespace

const TypeInfo* type_info(uint8_t type, int version) {
  static const TypeTable of_redis = make_type_table(false);
  static const TypeTable of_valkey = make_type_table(true);
  const TypeInfo& info = (version == kValkeyFormatVersion ? of_valkey : of_redis)[type];
  return info.name.empty() ? nullptr : &info;
}

const TypeInfo* find_module_form(uint64_t id) {
  static const std::vector<const Codec*> codecs = all_codecs();
  for (const Codec* codec : codecs) {
    for (const TypeInfo& form : codec->forms()) {
      if (id != 0 && form.module_id == id) return &form;
    }
  }
  return nullptr;
}

}  // namespace guccho::rdb
