// Running, interrupting, reporting.
#include "node/scripting/engine.h"

#include <new>
#include <optional>
#include <string>

#include "node/scripting/sandbox.h"
#include "node/scripting/settings.h"
#include "node/scripting/values.h"

namespace guccho::scripting {
namespace {

// Instructions between two looks at the host; some milliseconds.
constexpr int kHookInterval = 100'000;
// What Lua needs for a string in a table, beside its bytes.
constexpr size_t kStringOverhead = 72;
const char kEngine = 0;  // its address is the registry's key

}  // namespace

Engine::Engine(RoomCheck has_room) : heap_(has_room), lua_(new_sandbox(heap_)) {
  if (lua_ == nullptr) throw std::bad_alloc();
  lua_pushlightuserdata(lua_, const_cast<char*>(&kEngine));
  lua_pushlightuserdata(lua_, this);
  lua_rawset(lua_, LUA_REGISTRYINDEX);
  lua_settop(lua_, 0);
  push_globals(lua_);
  lua_pushcfunction(lua_, error_handler);
  lua_sethook(lua_, hook, LUA_MASKCOUNT, kHookInterval);
}

Engine::~Engine() {
  lua_close(lua_);
}

Status Engine::compile(std::string_view text, const char* name, std::string_view error_prefix, bool limited) {
  const Heap::Limit limit(heap_, limited);
  heap_.take_refused();
  if (scripting::compile(lua_, text, name)) return {};
  // An error quotes a token, which may be as long as the text.
  const std::string_view error = text_at(lua_, -1);
  const bool fits = !heap_.take_refused() && heap_.admits(3 * error.size());
  std::string whole = fits ? std::string(error_prefix).append(error) : std::string(kNoRoomForScript);
  lua_pop(lua_, 1);
  return fail(std::move(whole));
}

void Engine::hook(lua_State* lua, lua_Debug*) {
  lua_pushlightuserdata(lua, const_cast<char*>(&kEngine));
  lua_rawget(lua, LUA_REGISTRYINDEX);
  auto* engine = static_cast<Engine*>(lua_touserdata(lua, -1));
  lua_pop(lua, 1);
  if (engine->calls_.host == nullptr) return;
  const std::string_view reason = engine->interrupt();
  if (reason.empty()) return;
  // The script may catch the error; so every line from here on raises it again, until nothing is left that could.
  engine->ending_ = true;
  lua_sethook(lua, hook, LUA_MASKLINE, 0);
  if (lua != engine->lua_) lua_sethook(engine->lua_, hook, LUA_MASKLINE, 0);
  push_error(lua, reason);
  lua_error(lua);
}

// The host may serve other clients meanwhile, and use this interpreter for them.
std::string_view Engine::interrupt() {
  const Heap::Limit unlimited(heap_, false);
  return calls_.host->interrupt();
}

bool Engine::admits(std::span<const std::string_view> keys, std::span<const std::string_view> args,
                    const ScriptHost& host, resp::ReplyWriter& reply) {
  size_t bytes = (keys.size() + args.size()) * kStringOverhead;
  for (const std::string_view key : keys) bytes += key.size();
  for (const std::string_view arg : args) bytes += arg.size();
  const Heap::Limit limit(heap_, host.limits_memory());
  if (heap_.admits(bytes)) return true;
  write_error(kNoRoomForScript, reply);
  return false;
}

void Engine::push_strings(std::span<const std::string_view> strings) {
  lua_createtable(lua_, static_cast<int>(strings.size()), 0);
  for (size_t i = 0; i < strings.size(); ++i) {
    push(lua_, strings[i]);
    lua_rawseti(lua_, -2, static_cast<int>(i + 1));
  }
}

void Engine::run(int arguments, std::string_view name, ScriptHost& host, resp::ReplyWriter& reply) {
  calls_.host = &host;
  calls_.version = resp::Version::kResp2;
  heap_.take_refused();
  heap_.set_limited(host.limits_memory());
  const int status = lua_pcall(lua_, arguments, 1, kHandler);
  heap_.set_limited(false);
  calls_.reply.clear();
  calls_.reply.shrink(Calls::kKeptReply);
  if (ending_) {
    ending_ = false;
    lua_sethook(lua_, hook, LUA_MASKCOUNT, kHookInterval);
  }
  if (failed()) std::string().swap(error_text_);
  if (status == 0) {
    write_result(reply);
  } else {
    write_failure(name, reply);
  }
  calls_.host = nullptr;
  lua_settop(lua_, kHandler);
  restore_settings(lua_);
}

bool Engine::admits_beside(size_t bytes) {
  const Heap::Limit limit(heap_, calls_.host->limits_memory());
  return heap_.admits(bytes);
}

void Engine::write_result(resp::ReplyWriter& reply) {
  std::string_view ended;
  const auto may_grow = [this, &ended](size_t bytes) {
    ended = interrupt();
    return ended.empty() && admits_beside(bytes);
  };
  if (write_value(lua_, reply, calls_.version == resp::Version::kResp3, may_grow)) return;
  write_error(ended.empty() ? std::string(kNoRoomForScript) : "ERR " + std::string(ended), reply);
}

void Engine::write_error(std::string_view text, resp::ReplyWriter& reply) {
  error_text_ = text;
  reply.error(text);
}

// The error is on top of the stack: a table by the handler, or a text of Lua's own (no memory, an error in the
// handler).
void Engine::write_failure(std::string_view name, resp::ReplyWriter& reply) {
  const int error = lua_gettop(lua_);
  const auto field = [&](std::string_view key) -> std::optional<std::string_view> {
    if (!lua_istable(lua_, error)) return std::nullopt;
    push_field(lua_, error, key);
    return lua_isstring(lua_, -1) != 0 ? std::optional(text_at(lua_, -1)) : std::nullopt;
  };
  const bool is_table = lua_istable(lua_, error);
  const std::string_view text = is_table ? field("err").value_or("ERR unknown error") : text_at(lua_, error);
  const auto source = field("source");
  const auto line = field("line");
  constexpr size_t kCopies = 4;  // two here, the reply, and the client's copy of it
  if ((heap_.take_refused() && is_no_memory(text)) ||
      !admits_beside(kCopies * (text.size() + source.value_or("").size() + line.value_or("").size()))) {
    return write_error(kNoRoomForScript, reply);
  }
  error_text_.assign(is_table ? "" : "ERR ").append(text);
  std::string whole = error_text_;
  if (source && line) {
    whole.append(" script: ").append(name).append(", on ").append(*source).append(":").append(*line).append(".");
  }
  reply.error(whole);
  constexpr size_t kKeptText = size_t{64} << 10;
  if (error_text_.size() > kKeptText) error_text_ = error_text_.substr(0, kKeptText);
}

std::string error_reply(const Error& error) {
  return error.text == kNoRoomForScript ? error.text : "ERR " + error.text;
}

}  // namespace guccho::scripting
