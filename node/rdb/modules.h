// How RDB stores the data of a Redis module: the ID of a type, then tagged fields up to an end tag.
#pragma once

#include <string>

#include "node/rdb/format.h"

namespace guccho::rdb {

enum class ModuleTag : uint64_t { kEnd, kSigned, kUnsigned, kFloat, kDouble, kString };

// An ID has nine of these letters, with six bits each, and then ten bits for the version.
inline constexpr std::string_view kModuleLetters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_";

constexpr uint64_t module_id(std::string_view name, uint64_t version) {
  uint64_t id = 0;
  for (const char letter : name) id = id << 6 | kModuleLetters.find(letter);
  return id << 10 | version;
}

std::string module_type_name(uint64_t id);

// With this form, a codec claims the values of a module's type. Its reader begins at the ID.
constexpr TypeInfo module_form(uint64_t id, store::Type type, std::string_view name,
                               decltype(TypeInfo::make_reader) make_reader) {
  return {.type = static_cast<uint8_t>(ValueType::kModule),
          .name = name,
          .shape = Shape::kOwn,
          .make_reader = make_reader,
          .module_id = id,
          .module_type = type};
}

// Null if no codec claims the ID.
const TypeInfo* find_module_form(uint64_t id);

}  // namespace guccho::rdb
