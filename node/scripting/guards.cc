// The checks of guards.h.
#include "node/scripting/guards.h"

#include <algorithm>
#include <bit>
#include <cstdint>

#include "node/scripting/heap.h"

namespace guccho::scripting {
namespace {

void replace_argument(lua_State* lua, int index, lua_Integer value) {
  lua_pushinteger(lua, value);
  lua_replace(lua, index);
}

}  // namespace

// The library computes the number of results in an int, which overflows.
void guard_unpack(lua_State* lua) {
  luaL_checktype(lua, 1, LUA_TTABLE);
  const int64_t first = luaL_optint(lua, 2, 1);
  const int64_t last = luaL_optint(lua, 3, static_cast<int>(lua_objlen(lua, 1)));
  if (last - first >= LUAI_MAXCSTACK) luaL_error(lua, "too many results to unpack");
}

// The library moves every index from the position up to the end, also those below 1: minutes for the least int.
void guard_insert(lua_State* lua) {
  constexpr int kLeastPosition = -(1 << 16);
  if (lua_gettop(lua) != 3 || !lua_istable(lua, 1)) return;
  luaL_argcheck(lua, luaL_checkint(lua, 2) >= kLeastPosition, 2, "position out of bounds");
}

// The library appends the empty string as often as it is told.
void guard_rep(lua_State* lua) {
  size_t size = 0;
  luaL_checklstring(lua, 1, &size);
  if (size == 0 && luaL_checkint(lua, 2) > 0) replace_argument(lua, 2, 0);
}

void guard_pattern(lua_State* lua) {
  if (lua_type(lua, 2) != LUA_TSTRING) return;
  const std::string_view pattern = text_at(lua, 2);
  if (pattern.size() <= kMaxPatternDepth) return;
  size_t depth = 0;
  for (size_t at = 0; at < pattern.size(); ++at) {
    if (pattern[at] == '%') {
      ++at;  // the next character stands for itself or for a class
    } else if (std::string_view("?*+-()").contains(pattern[at])) {
      ++depth;
    }
  }
  if (depth > kMaxPatternDepth) luaL_error(lua, "pattern too complex");
}

void guard_find(lua_State* lua) {
  const bool plain = lua_toboolean(lua, 4) != 0;
  if (!plain) guard_pattern(lua);
}

// The library negates a negative width, which fails for the least int. Any width of -8 or less means the same.
void guard_tohex(lua_State* lua) {
  if (lua_isnumber(lua, 2) == 0) return;
  // As the library converts: adding 2^52 + 2^51 leaves the number modulo 2^32 in the low bits.
  const auto width = static_cast<int32_t>(std::bit_cast<uint64_t>(lua_tonumber(lua, 2) + 0x1.8p52));
  replace_argument(lua, 2, std::max(width, -8));
}

void guard_resume(lua_State* lua) {
  if (lua_State* coroutine = lua_tothread(lua, 1)) reserve_arguments(lua, coroutine, lua_gettop(lua) - 1);
}

// The library grows the stack while no protected call covers the coroutine, so a refusal would end the process. Here
// the stack grows first, and the refusal comes afterwards, in the caller.
void reserve_arguments(lua_State* lua, lua_State* coroutine, int arguments) {
  Heap& heap = Heap::of(lua);
  const size_t before = heap.used();
  {
    const Heap::Limit unlimited(heap, false);
    lua_checkstack(coroutine, arguments);
  }
  require_room(lua, heap.used() - before);
}

}  // namespace guccho::scripting
