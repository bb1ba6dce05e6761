// Settings that a script can change in its interpreter: those of cjson and of the garbage collector. They last until
// the script ends, since the scripts of all users share the interpreter.
#pragma once

#include "node/scripting/lua.h"

namespace guccho::scripting {

// Wrap the functions that change settings, in the table on top of the stack.
void watch_json_settings(lua_State* lua);
void watch_collector_settings(lua_State* lua);

// After a script. One look-up when it changed none.
void restore_settings(lua_State* lua);

}  // namespace guccho::scripting
