// The `redis` table of scripts: redis.call and its kin.
#pragma once

#include <span>
#include <string_view>
#include <vector>

#include "node/resp/buffer.h"
#include "node/resp/writer.h"
#include "node/scripting/host.h"
#include "node/scripting/lua.h"

namespace guccho::scripting {

// What the functions of the table reach from Lua: one per interpreter, set for each run.
struct Calls {
  static constexpr size_t kKeptReply = size_t{1} << 20;  // bytes of `reply` between two calls

  ScriptHost* host = nullptr;                     // null: no script runs
  resp::Version version = resp::Version::kResp2;  // redis.setresp
  std::vector<std::string_view> args;             // of the call that is being made; kept for its memory
  resp::Buffer reply;
};

enum class Api : uint8_t {
  kEval,      // everything
  kFunction,  // without the parts that only scripts of the old kind have
  kLoad,      // while a library is loaded: the log, and register_function (added by the caller)
};

// Pushes a new `redis` table. `calls` must outlive the interpreter.
void push_redis_table(lua_State* lua, Calls& calls, Api api);
// Pops it into the table of globals at that index, as `redis` and as Valkey's `server`.
void set_redis_table(lua_State* lua, int globals);

}  // namespace guccho::scripting
