// The table cjson, and the functions that read and change its settings.
#include "node/scripting/json.h"

#include <climits>
#include <new>

#include "node/scripting/libraries.h"

namespace guccho::scripting {
namespace {

constexpr const char* kOffOn[] = {"off", "on", nullptr};
constexpr const char* kOffOnNull[] = {"off", "on", "null", nullptr};

// Missing arguments become nil, which leaves a setting as it is.
JsonSettings& take_arguments(lua_State* lua, int count) {
  luaL_argcheck(lua, lua_gettop(lua) <= count, count + 1, "found too many arguments");
  lua_settop(lua, count);
  return JsonSettings::of(lua);
}

// These two set the setting from an argument, and push its value.
void number_setting(lua_State* lua, int argument, int& setting, int least, int most) {
  if (!lua_isnil(lua, argument)) {
    const int value = luaL_checkint(lua, argument);
    if (value < least || value > most) {
      luaL_argerror(lua, 1, lua_pushfstring(lua, "expected integer between %d and %d", least, most));
    }
    setting = value;
  }
  lua_pushinteger(lua, setting);
}

void word_setting(lua_State* lua, int argument, int& setting, const char* const* words) {
  if (lua_isboolean(lua, argument)) {
    setting = lua_toboolean(lua, argument);
  } else if (!lua_isnil(lua, argument)) {
    setting = luaL_checkoption(lua, argument, nullptr, words);
  }
  setting <= 1 ? lua_pushboolean(lua, setting) : lua_pushstring(lua, words[setting]);
}

template <int JsonSettings::* kSetting, int kMost>
int positive_setting(lua_State* lua) {
  number_setting(lua, 1, take_arguments(lua, 1).*kSetting, 1, kMost);
  return 1;
}

template <int JsonSettings::* kSetting, const char* const* kWords>
int choice_setting(lua_State* lua) {
  word_setting(lua, 1, take_arguments(lua, 1).*kSetting, kWords);
  return 1;
}

int sparse_settings(lua_State* lua) {
  JsonSettings& settings = take_arguments(lua, 3);
  word_setting(lua, 1, settings.sparse_as_object, kOffOn);
  number_setting(lua, 2, settings.sparse_ratio, 0, INT_MAX);
  number_setting(lua, 3, settings.sparse_safe, 0, INT_MAX);
  return 3;
}

constexpr luaL_Reg kJsonFunctions[] = {
    {"encode", json_encode},
    {"decode", json_decode},
    {"encode_sparse_array", sparse_settings},
    {"encode_max_depth", positive_setting<&JsonSettings::encode_depth, INT_MAX>},
    {"decode_max_depth", positive_setting<&JsonSettings::decode_depth, INT_MAX>},
    {"encode_number_precision", positive_setting<&JsonSettings::precision, 14>},
    {"encode_keep_buffer", choice_setting<&JsonSettings::keep_buffer, kOffOn>},
    {"encode_invalid_numbers", choice_setting<&JsonSettings::encode_invalid, kOffOnNull>},
    {"decode_invalid_numbers", choice_setting<&JsonSettings::decode_invalid, kOffOn>},
    {"decode_array_with_array_mt", choice_setting<&JsonSettings::mark_arrays, kOffOn>},
    {"new", open_json},
};

}  // namespace

int open_json(lua_State* lua) {
  lua_newtable(lua);
  new (lua_newuserdata(lua, sizeof(JsonSettings))) JsonSettings();
  for (const luaL_Reg& function : kJsonFunctions) {
    lua_pushvalue(lua, -1);
    lua_pushcclosure(lua, function.func, 1);
    lua_setfield(lua, -3, function.name);
  }
  lua_pop(lua, 1);
  lua_pushlightuserdata(lua, nullptr);
  lua_setfield(lua, -2, "null");
  lua_pushliteral(lua, "cjson");
  lua_setfield(lua, -2, "_NAME");
  lua_pushliteral(lua, "2.1.0");
  lua_setfield(lua, -2, "_VERSION");
  return 1;
}

}  // namespace guccho::scripting
