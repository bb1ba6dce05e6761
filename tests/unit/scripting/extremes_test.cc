// No argument of a library function ends the process or blocks it.
#include <gtest/gtest.h>

#include <cstdlib>
#include <memory>
#include <string>
#include <vector>

#include "node/base/random.h"
#include "node/scripting/function_engine.h"
#include "node/scripting/guards.h"
#include "node/scripting/sandbox.h"
#include "node/scripting/settings.h"
#include "tests/unit/scripting/fake_host.h"

namespace guccho::scripting {
namespace {

TEST(Guards, RefuseOrCorrectTheCallsThatEndedTheNode) {
  const std::string too_many = "-ERR user_script:1: too many results to unpack";
  const std::string too_complex = "-ERR user_script:1: pattern too complex";
  const std::vector<std::pair<std::string, std::string>> cases = {
      {"return bit.tohex(1, -2147483648)", "$8|00000001|"},
      {"return bit.tohex(255, 2147483648)", "$8|000000FF|"},
      {"return {unpack({}, 0, 2147483647)}", too_many},
      {"return {unpack({1}, -2147483648)}", too_many},
      {"table.insert({}, -2147483648, 1)", "-ERR user_script:1: bad argument #2 to 'insert' (position out of bounds)"},
      {"local n = 0 for i = 1, 100 do n = n + #string.rep('', 2147483647) end return n", ":0|"},
      {"return string.find(('a'):rep(300000), ('a?'):rep(300000))", too_complex},
      {"return (('a'):rep(300000)):match(('a-'):rep(300000))", too_complex},
      {"return string.gsub('', ('a*'):rep(300000), '')", too_complex},
      {"for _ in string.gmatch('', ('a*'):rep(300000)) do end", too_complex},
      {"for _ in string.gfind('', ('a*'):rep(300000)) do end", too_complex},
  };
  testing::Scripts scripts;
  for (const auto& [body, reply] : cases) EXPECT_EQ(scripts.run(body), reply) << body;
}

TEST(Guards, LeaveOtherCallsAsTheyWere) {
  const std::vector<std::pair<std::string, std::string>> cases = {
      {"return {bit.tohex(255), bit.tohex(255, 2), bit.tohex(255, -3), bit.tohex(255, '4')}",
       "*4|$8|000000ff|$2|ff|$3|0FF|$4|00ff|"},
      {"return select('#', unpack({}, 1, 7900))", ":7900|"},
      {"return {unpack({1, 2}, 2147483647, 0)}", "*0|"},
      {"local t = {1} table.insert(t, 0, 5) return {t[0], t[2]}", "*2|:5|:1|"},
      {"return (string.find(('a'):rep(5000), ('a?'):rep(5000)))", ":1|"},
      {"return (string.find(('-'):rep(9000), ('%-'):rep(9000)))", ":1|"},
      {"return (string.find(('-'):rep(9000), ('-'):rep(9000), 1, true))", ":1|"},
  };
  testing::Scripts scripts;
  for (const auto& [body, reply] : cases) EXPECT_EQ(scripts.run(body), reply) << body;
}

TEST(Guards, RefuseASourceThatTheLexerCannotCount) {
  Heap heap;
  const std::unique_ptr<lua_State, decltype(&lua_close)> lua(new_sandbox(heap), lua_close);
  // Zero pages that nobody touches.
  const std::unique_ptr<char, decltype(&std::free)> source(static_cast<char*>(std::calloc(kMaxSourceBytes + 1, 1)),
                                                           std::free);
  EXPECT_FALSE(compile(lua.get(), {source.get(), kMaxSourceBytes + 1}, "=big"));
  EXPECT_EQ(text_at(lua.get(), -1), "the source is longer than 512 MB");
}

// Returns makers of values, since a call may change a table, and every function that scripts see, by its name.
constexpr std::string_view kValuesAndFunctions = R"lua(
local makers = {
  function() return nil end,
  function() return {} end,
  function() return {3, 1, 2, x = 'y'} end,
  function() local t = {} t[1], t[2] = t, t return t end,
  function() return {[2^31 - 1] = 1, [-2^31] = 1, [2^53] = 1} end,
  function() return {err = 'x', ok = 1, map = {}, function_name = 'f', flags = {1}, callback = type} end,
  function() return coroutine.create(function(...) return coroutine.yield(...) end) end,
}
for _, value in ipairs({
  true, 0, 1, -1, 0.5, 2^31 - 1, 2^31, -2^31, -2^31 + 1, 2^32, 2^53, 2^63, -2^63, 1e308, 1/0, -1/0, 0/0,
  '', 'a', '\0\255', ('a'):rep(300), ('a*'):rep(100000), ('('):rep(100), ('['):rep(20000), ('\145'):rep(20000),
  '%', '%b', '%f[', '%9', '%99.99f%q%c', 'c2147483647', 'c0', '!2147483648i2147483648', 'step', '#', '-2147483648',
  '-', '\r\n', '"\\ud800\\u', ('{"a":'):rep(20000),
  function() end, cjson.null, math,
}) do makers[#makers + 1] = function() return value end end
local functions = {}
for name, value in pairs(_G) do
  if type(value) == 'function' then functions[name] = value end
  for field, member in pairs(type(value) == 'table' and name ~= '_G' and name ~= 'server' and value or {}) do
    if type(member) == 'function' then functions[name .. '.' .. field] = member end
  end
end
return makers, functions
)lua";

// An interpreter with little memory: a call that asks for gigabytes gets Lua's error for that.
struct SmallInterpreter {
  SmallInterpreter() {
    push_redis_table(engine.lua(), engine.calls(), Api::kEval);
    protect(engine.lua());
    set_redis_table(engine.lua(), Engine::kGlobals);
    lua_settop(engine.lua(), 0);
    engine.calls().host = &host;
  }

  bool call(int arguments) {
    const Heap::Limit limit(engine.heap(), true);
    const bool good = lua_pcall(engine.lua(), arguments, 0, 0) == 0;
    commands += host.calls.size();
    host.calls.clear();
    host.logs.clear();
    return good;
  }

  testing::FakeHost host;
  Engine engine{[](uint64_t bytes) { return script_memory() + bytes < (uint64_t{2} << 20); }};
  size_t commands = 0;
};

TEST(Sandbox, EveryFunctionSurvivesExtremeArguments) {
  constexpr int kMakers = 1, kFunctions = 2, kName = 3, kFunction = 4;  // places on the stack
  constexpr int kRandomCalls = 1000;  // of each function, with three or four arguments
  SmallInterpreter interpreter;
  lua_State* lua = interpreter.engine.lua();
  ASSERT_TRUE(compile(lua, kValuesAndFunctions, "=extremes") && lua_pcall(lua, 0, 2, 0) == 0) << text_at(lua, -1);
  const auto values = static_cast<int>(lua_objlen(lua, kMakers));
  const auto succeeds = [&](const std::vector<int>& arguments) {
    lua_pushvalue(lua, kFunction);
    for (const int value : arguments) {
      lua_rawgeti(lua, kMakers, value);
      lua_call(lua, 0, 1);
    }
    const bool good = interpreter.call(static_cast<int>(arguments.size()));
    lua_settop(lua, kFunction);
    restore_settings(lua);
    interpreter.engine.heap().settle();
    return good;
  };
  int functions = 0, accepted = 0;
  for (lua_pushnil(lua); lua_next(lua, kFunctions) != 0; lua_settop(lua, kName)) {
    std::printf("%s\n", lua_tostring(lua, kName));  // the last line names the function that ended the process
    std::fflush(stdout);
    ++functions;
    accepted += succeeds({}) ? 1 : 0;
    for (int first = 1; first <= values; ++first) {
      accepted += succeeds({first}) ? 1 : 0;
      for (int second = 1; second <= values; ++second) accepted += succeeds({first, second}) ? 1 : 0;
    }
    Rng rng(1);
    for (int call = 0; call < kRandomCalls; ++call) {
      std::vector<int> arguments(3 + rng.below(2));
      for (int& value : arguments) value = 1 + static_cast<int>(rng.below(values));
      accepted += succeeds(arguments) ? 1 : 0;
    }
  }
  EXPECT_GT(functions, 115);
  EXPECT_GT(interpreter.commands, 1000) << "redis.call reaches the host";
  EXPECT_GT(accepted, 50'000) << "the calls reach the functions";
}

TEST(Sandbox, RegisteringAFunctionSurvivesExtremeArguments) {
  // A library sees no other function while it loads, so each load makes one call.
  const std::vector<std::string> values = {"nil",
                                           "true",
                                           "0/0",
                                           "-2^63",
                                           "''",
                                           "'f'",
                                           "'\\0'",
                                           "('f'):rep(100000)",
                                           "function() end",
                                           "redis",
                                           "{}",
                                           "{1}",
                                           "{'no-writes', {}}",
                                           "{[0/1] = 1}"};
  FunctionEngine engine;
  int loaded = 0;
  for (const std::string& a : values) {
    for (const std::string& b : values) {
      for (const std::string& arguments :
           {a + ", " + b, "{function_name = " + a + ", callback = " + b + "}",
            "{function_name = 'f', callback = function() end, flags = " + a + ", description = " + b + "}"}) {
        loaded += engine.load("#!lua name=lib\nredis.register_function(" + arguments + ")") ? 1 : 0;
      }
    }
  }
  EXPECT_GT(loaded, 10);
}

// Makes all allocations of a protected call fail, from a chosen one on.
struct FailingAllocator {
  static void* allocate(void* heap, void* block, size_t old_size, size_t size) {
    const bool fails = size > old_size && static_cast<Heap*>(heap)->is_limited() && --left < 0;
    return fails ? nullptr : original(heap, block, old_size, size);
  }

  static inline lua_Alloc original = nullptr;
  static inline int left = 0;
};

TEST(Sandbox, AnyAllocationOfAScriptMayFail) {
  constexpr std::string_view kScript = R"lua(
    local many = {} for i = 1, 200 do many[i] = i end
    local outer
    outer = coroutine.create(function(...)
      coroutine.wrap(function() coroutine.resume(outer, unpack(many)) end)()
      coroutine.yield(select('#', ...))
    end)
    coroutine.resume(outer, unpack(many, 1, 60))
    coroutine.wrap(function(...) return ... end)(unpack(many))
    local function nest(depth) return coroutine.wrap(function() return depth > 0 and nest(depth - 1) end)() end
    nest(3)
    local value = cjson.decode(cjson.encode({a = {1, 'two\n'}, b = cmsgpack.unpack(cmsgpack.pack({x = 1}))}))
    cjson.encode_max_depth(50)
    redis.log(redis.LOG_DEBUG, struct.pack('sd', 'text', 1), redis.sha1hex('x'), loadstring('return 1')())
    xpcall(function() redis.call('fail') end, function(error) return {error} end)
    table.sort(many, function(a, b) return tostring(a % 5) < tostring(b % 5) end)
    return {value.a, (('a b'):gsub('%a', string.upper)), redis.call('list', 1.5)}
  )lua";
  testing::FakeHost host;
  host.replies = {{"fail", "-ERR no|"}, {"list 1.5", "*2|$1|a|%1|+k|,1.5|"}};
  std::string result;
  int failures = 0;
  for (FailingAllocator::left = -1; FailingAllocator::left < 0; ++failures) {
    Engine engine;
    lua_State* lua = engine.lua();
    push_redis_table(lua, engine.calls(), Api::kEval);
    set_redis_table(lua, Engine::kGlobals);
    FailingAllocator::original = lua_getallocf(lua, nullptr);
    lua_setallocf(lua, FailingAllocator::allocate, &engine.heap());
    // The second run shows that the interpreter is whole.
    for (const int allocations : {failures, 1'000'000}) {
      const int left = std::exchange(FailingAllocator::left, allocations);
      resp::Buffer out;
      resp::ReplyWriter reply(out, resp::Version::kResp2);
      ASSERT_TRUE(engine.compile(kScript, "=script", "", false));
      engine.run(0, "script", host, reply);
      result = testing::one_line(out.view());
      if (allocations != failures) FailingAllocator::left = left;
    }
    ASSERT_EQ(result, "*3|*2|:1|$4|two\n|$3|A B|*2|$1|a|*2|+k|$3|1.5|") << "after allocation " << failures;
  }
  EXPECT_GT(failures, 100);
}

}  // namespace
}  // namespace guccho::scripting
