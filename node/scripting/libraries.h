// The libraries of scripts beyond Lua's own: bit is Debian's package, the others are ours.
#pragma once

#include "node/scripting/lua.h"

// lua-bitop.
extern "C" int luaopen_bit(lua_State* lua);

namespace guccho::scripting {

// cjson: JSON (json.h).
int open_json(lua_State* lua);
// struct: packing values into C layouts (struct.cc).
int open_struct(lua_State* lua);
// cmsgpack: MessagePack (msgpack.cc).
int open_msgpack(lua_State* lua);

}  // namespace guccho::scripting
