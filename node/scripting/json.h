// The parts of the library cjson. It has the functions, settings and error texts of Lua CJSON 2.1.0, which redis-server
// includes. That library itself counts lengths in an int and ends the process when an allocation fails.
#pragma once

#include "node/scripting/lua.h"

namespace guccho::scripting {

// A table whose metatable has this field is an array, also when it is empty. Redis 8 has the same mark.
inline constexpr const char* kArrayMark = "__is_cjson_array";

// A userdata, and the first upvalue of each function of the library.
struct JsonSettings {
  enum InvalidNumbers : int { kRefuse, kAllow, kAsNull };

  int sparse_as_object = 0;
  int sparse_ratio = 2;
  int sparse_safe = 10;
  int encode_depth = 1000;
  int decode_depth = 1000;
  int precision = 14;
  int keep_buffer = 1;  // has no effect
  int encode_invalid = kRefuse;
  int decode_invalid = kAllow;
  int mark_arrays = 0;

  static JsonSettings& of(lua_State* lua) {
    return *static_cast<JsonSettings*>(lua_touserdata(lua, lua_upvalueindex(1)));
  }
};

int json_encode(lua_State* lua);
int json_decode(lua_State* lua);

}  // namespace guccho::scripting
