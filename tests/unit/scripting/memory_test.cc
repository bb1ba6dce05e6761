// Scripts on a node that has little room: they fail with an error, and their memory comes back.
#include <gtest/gtest.h>

#include <string>
#include <vector>

#include "node/base/memory_limit.h"
#include "node/scripting/call_room.h"
#include "node/scripting/function_engine.h"
#include "node/scripting/heap.h"
#include "tests/unit/scripting/fake_host.h"

namespace guccho::scripting {
namespace {

constexpr uint64_t kMiB = uint64_t{1} << 20;

// The room of a node whose memory is all in interpreters. Unlike the resident memory, it is the same under sanitizers.
class ScriptMemory : public ::testing::Test {
 protected:
  static bool has_room(uint64_t bytes) {
    most_used = std::max(most_used, script_memory());
    return script_memory() + bytes <= budget;
  }
  void SetUp() override {
    budget = 8 * kMiB;
    most_used = 0;
  }
  void TearDown() override { set_memory_limit(0); }

  static inline uint64_t budget = 0;
  static inline uint64_t most_used = 0;
  const std::string no_room = "-" + std::string(kNoRoomForScript) + "|";
  testing::Scripts scripts{has_room};
};

TEST_F(ScriptMemory, EveryWayToGrowEndsInAnErrorAndGivesTheMemoryBack) {
  // `wide` shares its subtables: it takes a few hundred bytes, and stands for 2^48 strings.
  const std::string prelude =
      "local big = ('x'):rep(100000) local wide = big "
      "for i = 1, 16 do wide = {wide, wide, wide, wide, wide, wide, wide, wide} end ";
  for (const char* body : {
           "return string.rep(big, 2^20)",
           "local s = big while true do s = s .. s end",
           "local t = {} while true do t = {t} end",
           "for i = 1, 2^31 do ARGV[i] = i end",
           "local t = {} for i = 1, 2^31 do t[i] = coroutine.create(function() end) end",
           "local t = {} for i = 1, 2^31 do t[i] = assert(loadstring('return ' .. i)) end",
           "coroutine.wrap(function() local t = {} while true do t = {t} end end)()",
           "local t = {} for i = 1, 9000 do t[i] = big end return table.concat(t)",
           "return (big:gsub('.', big))",
           "return load(function() return big end)",
           "local t = {} for i = 1, 7000 do t[i] = big end return struct.pack(('s'):rep(7000), unpack(t))",
           "return cmsgpack.pack(wide)",
           "return cjson.encode(wide)",
           "return cjson.new().encode(wide)",
           "cjson.encode_sparse_array(false, 0) return cjson.encode({[2^31 - 1] = 1})",
           "return cjson.decode('[' .. ('{},'):rep(400000) .. '1]')",
           "return wide",
           "local t = {} t[1], t[2] = {err = big}, t t[3] = t return t",
           "local t = {map = {}} t.map.a, t.map.b, t.map[big] = t, t, 1 return t",
           "error(big:rep(20))",
           "redis.log(redis.LOG_WARNING, big:rep(20))",
       }) {
    EXPECT_EQ(scripts.run(prelude + body).substr(0, 200), no_room) << body;
    EXPECT_LT(scripts.evaluator.memory(), 5 * kMiB) << body;
    EXPECT_EQ(scripts.run("return #string.rep('y', 1000000)"), ":1000000|") << "after " << body;
  }
  EXPECT_LT(most_used, budget + kMiB);
}

TEST_F(ScriptMemory, OneFigureHasAllInterpreters) {
  const uint64_t before = script_memory();
  {
    Engine one;
    Engine other;
    const std::string text(2 * kMiB, 'x');
    push(one.lua(), text);
    push(other.lua(), text);
    EXPECT_NEAR(script_memory() - before, one.memory() + other.memory(), 64 << 10);
    EXPECT_GT(script_memory() - before, 4 * kMiB);
  }
  EXPECT_EQ(script_memory(), before);
}

TEST_F(ScriptMemory, GarbageIsNoReasonToFail) {
  // Lua by itself would let the 6 MB of live data double before it collects.
  EXPECT_EQ(scripts.run("local live, pad = {}, ('x'):rep(1000) for i = 1, 6000 do live[i] = i .. pad end "
                        "for i = 1, 30000 do local garbage = {-i .. pad} end return #live"),
            ":6000|");
  EXPECT_LT(scripts.evaluator.memory(), kMiB);
}

TEST_F(ScriptMemory, AScriptMayCatchTheErrorAndGoOn) {
  EXPECT_EQ(scripts.run("local _, error = pcall(function() local t = {} while true do t = {t} end end) "
                        "local t = {} for i = 1, 20000 do t[i] = {} end return {error, #t}"),
            "*2|$17|not enough memory|:20000|");
}

TEST_F(ScriptMemory, SmallScriptsRunOnANodeWithoutRoom) {
  budget = 0;
  for (int i = 0; i < 300; ++i) {
    ASSERT_EQ(scripts.run("local t = {} for i = 1, 500 do t[i] = {redis.call('lpop', KEYS[1])} end return #t", {"q"}),
              ":500|");
  }
  EXPECT_EQ(scripts.run("return #string.rep('x', 2000000)"), no_room);
  EXPECT_EQ(scripts.run("return 1", {}, {std::string(kMiB, 'x')}), no_room);
  EXPECT_EQ(scripts.run("return '" + std::string(kMiB, 'x') + "'"), "! " + std::string(kNoRoomForScript));
}

TEST_F(ScriptMemory, AScriptOfThePrimaryIsNeverRefused) {
  budget = 0;
  scripts.host.limited = false;
  EXPECT_EQ(scripts.run("return #cjson.encode(ARGV[1]:rep(3))", {}, {std::string(kMiB, 'x')}), ":3145730|");
  EXPECT_TRUE(scripts.evaluator.by_body("return '" + std::string(kMiB, 'x') + "'", Origin::kPrimary));
}

TEST_F(ScriptMemory, ACommandIsWholeWhenItsReplyDoesNotFit) {
  scripts.host.replies["getdel k"] = "$9000000|" + std::string(9'000'000, 'x') + "|";
  EXPECT_EQ(scripts.run("redis.pcall('getdel', 'k') redis.call('never')"), no_room);
  EXPECT_EQ(scripts.host.calls, std::vector<std::string>{"2 getdel k"});
  EXPECT_EQ(scripts.run("return redis.call('ping')"), "+OK|");
}

TEST_F(ScriptMemory, AKillEndsAReplyWithoutEnd) {
  budget = UINT64_MAX / 2;
  scripts.host.end_at_tick = 3;
  EXPECT_EQ(scripts.run("local t = {} t[1], t[2] = t, t return t"), "-ERR ended by the host|");
}

TEST_F(ScriptMemory, ALibraryThatKeepsAllMemoryStartsAnew) {
  Catalog catalog;
  Functions functions(catalog, has_room);
  ASSERT_TRUE(
      catalog.load("#!lua name=lib\nlocal kept = {} redis.register_function('keep', function() "
                   "kept[#kept + 1] = #kept .. string.rep('x', 500000) return #kept end)",
                   Catalog::OnCollision::kRefuse));
  const auto call = [&] {
    resp::Buffer out;
    resp::ReplyWriter reply(out, resp::Version::kResp2);
    functions.run(**functions.find("keep"), {}, {}, scripts.host, reply);
    return testing::one_line(out.view());
  };
  int calls = 0;
  while (calls < 100 && call() != no_room) ++calls;
  EXPECT_GT(calls, 5);
  EXPECT_LT(calls, 17);
  EXPECT_EQ(call(), ":1|");
}

TEST_F(ScriptMemory, TheNodesLimitHoldsForScriptsAndForLoadingLibraries) {
  testing::Scripts real;
  set_memory_limit(1);
  EXPECT_EQ(real.run("return #string.rep('x', 2^24)"), no_room);
  Catalog catalog;
  const auto load = [&](bool limited) {
    return catalog.load("#!lua name=lib\nlocal s = ('x'):rep(2^22) redis.register_function('f', function() end)",
                        Catalog::OnCollision::kRefuse, limited);
  };
  EXPECT_EQ(load(true).error().text, kNoRoomForScript);
  EXPECT_TRUE(load(false)) << "a library from the primary or from a file";
}

TEST_F(ScriptMemory, CommandsOfAScriptAskForRoomAsTheyAddUp) {
  set_memory_limit(1);
  const auto admitted = [](const std::vector<std::string_view>& args, bool stores, size_t logged) {
    CallRoom room(kMiB);
    size_t calls = 0;
    while (calls < 100'000 && room.admits(args, stores, kMiB + calls * logged)) ++calls;
    return calls;
  };
  const std::string value(1000, 'x');
  EXPECT_EQ(admitted({"get", "k"}, false, 0), 100'000);
  EXPECT_NEAR(admitted({"set", "k", value}, true, 0), 200, 20);
  EXPECT_NEAR(admitted({"expire", "k", "9"}, false, 50), 5000, 500);
  EXPECT_EQ(admitted(std::vector<std::string_view>(7000, value), false, 0), 0);
}

// ---- the cache ----

std::string numbered_script(size_t number) {
  return "return " + std::to_string(number);
}

TEST_F(ScriptMemory, TheCacheEvictsTheScriptsOfEvalThatWereUsedLeast) {
  Evaluator other(scripts.cache);
  const auto eval = [&](const std::string& body) { ASSERT_TRUE(scripts.evaluator.by_body(body, Origin::kEval)); };
  const auto is_known = [&](const std::string& body) { return other.by_sha(view(sha1_hex(body))) != nullptr; };
  ASSERT_TRUE(scripts.evaluator.by_body("return 'loaded'"));
  for (const char* body : {"return 'used'", "return 'loaded later'", "return 'old'"}) eval(body);
  ASSERT_TRUE(scripts.evaluator.by_body("return 'loaded later'"));
  ASSERT_TRUE(is_known("return 'old'"));
  for (size_t i = 0; i < 2000; ++i) {
    eval(numbered_script(i));
    ASSERT_TRUE(is_known("return 'used'")) << i;
  }
  EXPECT_EQ(scripts.cache.size(), ScriptCache::kMostEvalScripts + 2);
  EXPECT_EQ(scripts.cache.evictions(), 1502);
  EXPECT_TRUE(is_known("return 'loaded'"));
  EXPECT_TRUE(is_known("return 'loaded later'"));
  EXPECT_TRUE(is_known(numbered_script(1501)));
  EXPECT_FALSE(is_known(numbered_script(1500)));
  EXPECT_FALSE(is_known("return 'old'"));
}

TEST_F(ScriptMemory, TheCacheLimitsTheBytesOfEvalAndRefusesALoadWithoutRoom) {
  const std::string comment = " --" + std::string(3 * kMiB, 'x');
  for (size_t i = 0; i < 7; ++i) ASSERT_TRUE(scripts.cache.add(numbered_script(i) + comment, {}, Origin::kEval));
  EXPECT_EQ(scripts.cache.size(), 5);
  budget = 0;
  size_t loaded = 0;
  while (loaded < 10'000 && scripts.evaluator.by_body(numbered_script(loaded))) ++loaded;
  EXPECT_LT(loaded, 600);
}

}  // namespace
}  // namespace guccho::scripting
