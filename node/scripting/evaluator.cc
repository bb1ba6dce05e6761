// Compiling and finding scripts.
#include "node/scripting/evaluator.h"

#include <string>
#include <utility>

#include "node/scripting/sandbox.h"

namespace guccho::scripting {

Evaluator::Evaluator(ScriptCache& cache, RoomCheck has_room) : cache_(cache), generation_(cache.generation()), engine_(has_room) {
  lua_State* lua = engine_.lua();
  push_redis_table(lua, engine_.calls(), Api::kEval);
  protect(lua);
  set_redis_table(lua, Engine::kGlobals);
  for (const char* name : {"__redis__err__handler", "__server__err__handler"}) {
    lua_pushcfunction(lua, error_handler);
    lua_setfield(lua, Engine::kGlobals, name);
  }
}

// A busy script's worker looks up the scripts of other clients. Nothing is forgotten then, since one script is in use.
void Evaluator::follow_cache() {
  if (running_) return;
  if (const uint64_t now = cache_.generation(); std::exchange(generation_, now) != now) {
    for (const auto& [sha, compiled] : by_sha_) engine_.release(compiled->function);
    evictable_.clear();
    by_body_.clear();
    by_sha_.clear();
    engine_.heap().collect();
  }
  if (const uint64_t now = cache_.evictions(); std::exchange(evictions_, now) != now) {
    std::erase_if(evictable_, [this](const Compiled* compiled) {
      const Script::State state = compiled->script->state;
      if (state == Script::State::kEvicted) forget(*compiled);
      return state != Script::State::kEvictable;
    });
  }
}

void Evaluator::forget(const Compiled& compiled) {
  engine_.release(compiled.function);
  by_body_.erase(compiled.script->body);
  by_sha_.erase(by_sha_.find(view(compiled.script->sha)));
}

const Evaluator::Compiled* Evaluator::note_use(const Compiled* compiled) {
  cache_.note_use(*compiled->script);
  return compiled;
}

Result<int> Evaluator::compile_code(std::string_view code, bool limited) {
  const Heap::Limit unlimited(engine_.heap(), false);  // a script may be running
  const Status compiled = engine_.compile(code, "@user_script", "Error compiling script (new function): ", limited);
  const int function = compiled ? luaL_ref(engine_.lua(), LUA_REGISTRYINDEX) : LUA_NOREF;
  if (!running_) engine_.heap().settle();
  if (!compiled) return fail(compiled.error().text);
  return function;
}

const Evaluator::Compiled* Evaluator::keep(ScriptCache::Entry script, int function) {
  auto compiled = std::make_unique<Compiled>(Compiled{std::move(script), function});
  const Compiled* kept = compiled.get();
  by_body_.emplace(kept->script->body, kept);
  by_sha_.emplace(view(kept->script->sha), std::move(compiled));
  if (kept->script->state != Script::State::kKept) evictable_.push_back(kept);
  return note_use(kept);
}

Result<const Evaluator::Compiled*> Evaluator::by_body(std::string_view body, Origin origin) {
  follow_cache();
  if (const auto it = by_body_.find(body); it != by_body_.end()) {
    const Script& script = *it->second->script;
    const bool to_keep = origin != Origin::kEval && script.state != Script::State::kKept;
    if (to_keep && !cache_.add(body, script.head, origin)) return fail(std::string(kNoRoomForScript));
    return note_use(it->second);
  }
  Result<ScriptHead> head = parse_script_head(body);
  if (!head) return fail(head.error().text);
  Result<int> function = compile_code(body.substr(head->code_at), origin != Origin::kPrimary);
  if (!function) return fail(function.error().text);
  if (ScriptCache::Entry script = cache_.add(body, *head, origin)) return keep(std::move(script), *function);
  engine_.release(*function);
  return fail(std::string(kNoRoomForScript));
}

const Evaluator::Compiled* Evaluator::by_sha(std::string_view sha, bool limited) {
  follow_cache();
  if (sha.size() != sizeof(Sha1)) return nullptr;
  if (const auto it = by_sha_.find(sha); it != by_sha_.end()) return note_use(it->second.get());
  ScriptCache::Entry script = cache_.find(sha);
  if (!script) return nullptr;
  // The name was in capitals.
  if (const auto it = by_sha_.find(view(script->sha)); it != by_sha_.end()) return note_use(it->second.get());
  Result<int> function = compile_code(std::string_view(script->body).substr(script->head.code_at), limited);
  return function ? keep(std::move(script), *function) : nullptr;
}

void Evaluator::run(const Compiled& script, std::span<const std::string_view> keys,
                    std::span<const std::string_view> args, ScriptHost& host, resp::ReplyWriter& reply) {
  if (engine_.admits(keys, args, host, reply)) {
    set_arguments(keys, args);
    lua_rawgeti(engine_.lua(), LUA_REGISTRYINDEX, script.function);
    running_ = true;
    engine_.run(0, view(script.script->sha), host, reply);
    running_ = false;
  }
  // The script may have put anything into KEYS and ARGV.
  if (engine_.heap().has_grown()) set_arguments({}, {});
  engine_.heap().settle();
}

void Evaluator::set_arguments(std::span<const std::string_view> keys, std::span<const std::string_view> args) {
  engine_.push_strings(keys);
  lua_setfield(engine_.lua(), Engine::kGlobals, "KEYS");
  engine_.push_strings(args);
  lua_setfield(engine_.lua(), Engine::kGlobals, "ARGV");
}

}  // namespace guccho::scripting
