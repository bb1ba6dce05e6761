// Reads a part of an object without copying it. Anybody may edit an object, so a part may be absent or of any type.
#pragma once

#include <initializer_list>
#include <nlohmann/json.hpp>
#include <string>

namespace guccho::ops::kubernetes {

// Null when the part is absent. A loop over null has no turn.
inline const nlohmann::json& member_at(const nlohmann::json& object, std::initializer_list<const char*> path) {
  static const nlohmann::json kAbsent;
  const nlohmann::json* at = &object;
  for (const char* key : path) {
    const auto found = at->find(key);
    if (found == at->end()) return kAbsent;
    at = &*found;
  }
  return *at;
}

// Empty when the part is absent or no string.
inline const std::string& string_at(const nlohmann::json& object, std::initializer_list<const char*> path) {
  static const std::string kEmpty;
  const nlohmann::json& found = member_at(object, path);
  return found.is_string() ? found.get_ref<const std::string&>() : kEmpty;
}

inline const std::string& object_name(const nlohmann::json& object) {
  return string_at(object, {"metadata", "name"});
}
inline const std::string& object_uid(const nlohmann::json& object) {
  return string_at(object, {"metadata", "uid"});
}
inline bool is_being_deleted(const nlohmann::json& object) {
  return !member_at(object, {"metadata", "deletionTimestamp"}).is_null();
}

}  // namespace guccho::ops::kubernetes
