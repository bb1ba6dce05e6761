// Libraries of functions: registering, calling, isolation, replacing. Expected texts are those of redis-server 7.0.
#include "node/scripting/function_engine.h"

#include <gtest/gtest.h>

#include <algorithm>
#include <ctime>
#include <limits>

#include "tests/unit/scripting/fake_host.h"

namespace guccho::scripting {
namespace {

using testing::FakeHost;
using testing::one_line;

std::string code(const std::string& body, const std::string& name = "lib") {
  return "#!lua name=" + name + "\n" + body;
}

struct Node {
  Catalog catalog;
  Functions functions{catalog};
  FakeHost host;

  std::string load(const std::string& body, Catalog::OnCollision policy = Catalog::OnCollision::kRefuse) {
    const Result<std::string> name = catalog.load(body, policy);
    return name ? *name : "! " + name.error().text;
  }
  std::string call(std::string_view name, std::vector<std::string_view> keys = {},
                   std::vector<std::string_view> args = {}) {
    const auto function = functions.find(name);
    if (!function) return "! " + function.error().text;
    if (*function == nullptr) return "not found";
    resp::Buffer out;
    resp::ReplyWriter reply(out, resp::Version::kResp2);
    functions.run(**function, keys, args, host, reply);
    return one_line(out.view());
  }
};

TEST(Functions, RegisteringErrors) {
  const std::pair<const char*, const char*> bad[] = {
      {"redis.register_function()", "wrong number of arguments to redis.register_function"},
      {"redis.register_function('f')",
       "calling redis.register_function with a single argument is only applicable to Lua table (representing named "
       "arguments)."},
      {"redis.register_function('f', 1)", "second argument to redis.register_function must be a function"},
      {"redis.register_function({}, function() end)", "first argument to redis.register_function must be a string"},
      {"redis.register_function{}", "redis.register_function must get a function name argument"},
      {"redis.register_function{function_name='f'}", "redis.register_function must get a callback argument"},
      {"redis.register_function{function_name='f', callback=1}",
       "callback argument given to redis.register_function must be a function"},
      {"redis.register_function{function_name='f', callback=function() end, flags={'a'}}", "unknown flag given"},
      {"redis.register_function{function_name='f', callback=function() end, flags=1}",
       "flags argument to redis.register_function must be a table representing function flags"},
      {"redis.register_function{function_name='f', callback=function() end, foo=1}",
       "unknown argument given to redis.register_function"},
      {"redis.register_function{[true]=1}", "named argument key given to redis.register_function is not a string"},
      {"redis.register_function('f f', function() end)",
       "Library names can only contain letters, numbers, or underscores(_) and must be at least one character long"},
      {"redis.register_function('f', function() end) redis.register_function('f', function() end)",
       "Function already exists in the library"},
      {"redis.call('ping')", "user_function:2: Script attempted to access nonexistent global variable 'call'"},
      {"x = 1", "user_function:2: Attempt to modify a readonly table"},
      {"math.random()", "user_function:2: Script attempted to access nonexistent global variable 'math'"},
      {"while true do end", "FUNCTION LOAD timeout"},
  };
  Node node;
  for (const auto& [body, error] : bad) {
    EXPECT_EQ(node.load(code(body)), std::string("! Error registering functions: ERR ") + error) << body;
  }
  EXPECT_EQ(node.load(code("return 1")), "! No functions registered");
  EXPECT_EQ(node.load(code("foo bar")), "! Error compiling function: user_function:2: '=' expected near 'bar'");
  EXPECT_TRUE(node.catalog.current()->by_name.empty());
}

TEST(Functions, Calling) {
  Node node;
  EXPECT_EQ(
      node.load(code("local n = 0\n"
                     "redis.register_function('count', function() n = n + 1 return n end)\n"
                     "redis.register_function('echo', function(keys, args) return {keys, args} end)\n"
                     "redis.register_function('fails', function() error('x') end)\n"
                     "redis.register_function('late', function() redis.register_function('z', function() end) end)\n"
                     "redis.register_function('global', function() y = 1 end)\n"
                     "redis.register_function('reads', function() return redis.call('get', 'a') end)")),
      "lib");
  EXPECT_EQ(node.call("echo", {"k"}, {"a", "b"}), "*2|*1|$1|k|*2|$1|a|$1|b|");
  EXPECT_EQ(node.call("count"), ":1|");
  EXPECT_EQ(node.call("count"), ":2|");
  EXPECT_EQ(node.call("fails"), "-ERR user_function:5: x script: fails, on @user_function:5.|");
  EXPECT_EQ(node.call("late"),
            "-ERR user_function:6: attempt to call field 'register_function' (a nil value) script: late, on "
            "@user_function:6.|");
  EXPECT_EQ(node.call("global"),
            "-ERR user_function:7: Attempt to modify a readonly table script: global, on @user_function:7.|");
  EXPECT_EQ(node.call("reads"), "+OK|");
  EXPECT_EQ(node.call("nosuch"), "not found");
}

TEST(Functions, ReplacingAndRemoving) {
  Node node;
  node.load(code("redis.register_function('f', function() return 1 end)"));
  node.load(code("redis.register_function('g', function() return 2 end)", "other"));
  EXPECT_EQ(node.call("f"), ":1|");
  EXPECT_EQ(node.load(code("redis.register_function('f', function() return 3 end)")), "! Library 'lib' already exists");
  EXPECT_EQ(node.load(code("redis.register_function('g', function() return 3 end)", "third")),
            "! Function g already exists");
  EXPECT_EQ(node.load(code("redis.register_function('g', function() return 3 end)"), Catalog::OnCollision::kReplace),
            "! Function g already exists");
  EXPECT_EQ(node.call("f"), ":1|");
  EXPECT_EQ(node.load(code("redis.register_function('f', function() return 3 end)"), Catalog::OnCollision::kReplace),
            "lib");
  EXPECT_EQ(node.call("f"), ":3|");
  EXPECT_EQ(node.call("g"), ":2|");
  EXPECT_TRUE(node.catalog.remove("other"));
  EXPECT_FALSE(node.catalog.remove("other"));
  EXPECT_EQ(node.call("g"), "not found");
  node.catalog.flush();
  EXPECT_EQ(node.call("f"), "not found");
}

std::string library_of(const std::string& library, const std::string& function, int result) {
  return code("redis.register_function('" + function + "', function() return " + std::to_string(result) + " end)", library);
}

TEST(Functions, NamesIgnoreCase) {
  Node node;
  node.load(library_of("one", "addUser", 1));
  EXPECT_EQ(node.call("adduser"), ":1|");
  EXPECT_EQ(node.call("addUser"), ":1|");
  const std::string twin = library_of("two", "ADDUSER", 2);
  EXPECT_EQ(node.load(twin), "! Function ADDUSER already exists");
  EXPECT_FALSE(node.catalog.restore({&twin, 1}, Catalog::OnCollision::kReplace, false));
  EXPECT_EQ(node.load(library_of("one", "ADDUSER", 3), Catalog::OnCollision::kReplace), "one");
  EXPECT_EQ(node.call("addUser"), ":3|");
}

TEST(Functions, TwinsOfEarlierVersionsKeepWorking) {
  const std::string codes[] = {library_of("one", "addUser", 1), library_of("two", "ADDUSER", 2)};
  Node from_file;
  for (const std::string& each : codes) EXPECT_TRUE(from_file.catalog.load(each, Catalog::OnCollision::kRefuse, false));
  Node from_payload;
  EXPECT_TRUE(from_payload.catalog.restore(codes, Catalog::OnCollision::kRefuse, false));
  Node from_cluster;
  from_cluster.catalog.note_copies(codes);
  for (const std::string& each : codes) from_cluster.load(each);
  for (Node* node : {&from_file, &from_payload, &from_cluster}) {
    EXPECT_EQ(node->call("addUser") + node->call("ADDUSER") + node->call("adduser"), ":1|:2|not found");
    EXPECT_EQ(node->load(library_of("two", "ADDUSER", 3), Catalog::OnCollision::kReplace), "two");
    EXPECT_EQ(node->call("ADDUSER"), ":3|");
    node->catalog.remove("two");
    EXPECT_EQ(node->call("ADDUSER"), ":1|");
  }
}

// By CPU time, and by the best of several rounds: other processes and Lua's collector change neither much.
TEST(Functions, ALoadCostsTheSameBesideManyLibraries) {
  Node node;
  int loaded = 0;
  const auto best_of = [&](int rounds) {
    std::clock_t best = std::numeric_limits<std::clock_t>::max();
    for (int round = 0; round < rounds; ++round) {
      const std::clock_t begin = std::clock();
      for (int i = 0; i < 20; ++i) {
        const std::string name = "f" + std::to_string(++loaded);
        node.load(library_of(name, name, 1));
        EXPECT_EQ(node.call(name), ":1|");
      }
      best = std::min(best, std::clock() - begin);
    }
    return best;
  };
  const std::clock_t beside_few = best_of(10);
  best_of(150);
  EXPECT_LT(best_of(10), 10 * (beside_few + 1));
}

}  // namespace
}  // namespace guccho::scripting
