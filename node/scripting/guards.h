// Checks of arguments that Debian's Lua libraries lack. Without them, one call ends the process or blocks its worker
// where SCRIPT KILL cannot reach it. Each check runs in the frame of the library's function, just before it, and either
// raises an error or corrects an argument.
#pragma once

#include <cstddef>

#include "node/scripting/lua.h"

namespace guccho::scripting {

// Lua's matcher calls itself once for each of the characters ?*+-() in a pattern. This many take under 1 MB of stack.
inline constexpr size_t kMaxPatternDepth = 5000;
// Lua's lexer counts the = of a long bracket in an int, and doubles the count.
inline constexpr size_t kMaxSourceBytes = size_t{512} << 20;

void guard_unpack(lua_State* lua);
void guard_insert(lua_State* lua);   // table.insert
void guard_rep(lua_State* lua);      // string.rep
void guard_pattern(lua_State* lua);  // string.match, gmatch, gfind and gsub
void guard_find(lua_State* lua);     // string.find
void guard_tohex(lua_State* lua);    // bit.tohex
void guard_resume(lua_State* lua);   // coroutine.resume
// Grows the stack of a coroutine that `lua` is about to resume with so many arguments.
void reserve_arguments(lua_State* lua, lua_State* coroutine, int arguments);

}  // namespace guccho::scripting
