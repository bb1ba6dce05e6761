// Remembering settings at their first change, and putting them back.
#include "node/scripting/settings.h"

#include <initializer_list>

namespace guccho::scripting {
namespace {

// Its address is a key of the registry: nil, or a table from functions of cjson to the values that they had.
char saved_key = 0;

void push_saved(lua_State* lua) {
  lua_pushlightuserdata(lua, &saved_key);
  lua_rawget(lua, LUA_REGISTRYINDEX);
}

// Pops the value.
void set_saved(lua_State* lua) {
  lua_pushlightuserdata(lua, &saved_key);
  lua_insert(lua, -2);
  lua_rawset(lua, LUA_REGISTRYINDEX);
}

void note_change(lua_State* lua) {
  push_saved(lua);
  if (lua_isnil(lua, -1)) {
    lua_newtable(lua);
    set_saved(lua);
  }
  lua_pop(lua, 1);
}

// Without arguments, such a function returns what it takes.
int json_setting(lua_State* lua) {
  const int arguments = lua_gettop(lua);
  note_change(lua);
  push_saved(lua);
  const int saved = lua_gettop(lua);
  lua_pushvalue(lua, lua_upvalueindex(1));
  lua_rawget(lua, saved);
  if (lua_isnil(lua, -1)) {
    lua_pushvalue(lua, lua_upvalueindex(1));
    lua_newtable(lua);
    const int values = lua_gettop(lua);
    lua_pushvalue(lua, lua_upvalueindex(1));
    lua_call(lua, 0, LUA_MULTRET);
    for (int i = lua_gettop(lua) - values; i > 0; --i) lua_rawseti(lua, values, i);
    lua_rawset(lua, saved);
  }
  lua_settop(lua, arguments);
  lua_pushvalue(lua, lua_upvalueindex(1));
  lua_insert(lua, 1);
  lua_call(lua, arguments, LUA_MULTRET);
  return lua_gettop(lua);
}

int collector_setting(lua_State* lua) {
  note_change(lua);
  return lua_tocfunction(lua, lua_upvalueindex(1))(lua);
}

void wrap_field(lua_State* lua, const char* name, lua_CFunction wrapper) {
  lua_getfield(lua, -1, name);
  lua_pushcclosure(lua, wrapper, 1);
  lua_setfield(lua, -2, name);
}

}  // namespace

void watch_json_settings(lua_State* lua) {
  for (const char* name :
       {"decode_array_with_array_mt", "decode_invalid_numbers", "decode_max_depth", "encode_invalid_numbers",
        "encode_keep_buffer", "encode_max_depth", "encode_number_precision", "encode_sparse_array"}) {
    wrap_field(lua, name, json_setting);
  }
}

void watch_collector_settings(lua_State* lua) {
  wrap_field(lua, "collectgarbage", collector_setting);
}

void restore_settings(lua_State* lua) {
  push_saved(lua);
  const int saved = lua_gettop(lua);
  if (!lua_isnil(lua, saved)) {
    for (lua_pushnil(lua); lua_next(lua, saved) != 0; lua_settop(lua, saved + 1)) {
      const int values = lua_gettop(lua);
      const auto count = static_cast<int>(lua_objlen(lua, values));
      lua_pushvalue(lua, values - 1);
      for (int i = 1; i <= count; ++i) lua_rawgeti(lua, values, i);
      lua_pcall(lua, count, 0, 0);
    }
    lua_gc(lua, LUA_GCSETPAUSE, LUAI_GCPAUSE);
    lua_gc(lua, LUA_GCSETSTEPMUL, LUAI_GCMUL);
    lua_gc(lua, LUA_GCRESTART, 0);
    lua_pushnil(lua);
    set_saved(lua);
  }
  lua_pop(lua, 1);
}

}  // namespace guccho::scripting
