// The replies, errors and limits of the JSON commands. tests/integration/test_json.py compares them with a model.
#include "node/rdb/dump.h"
#include "node/rdb/modules.h"
#include "node/rdb/writer.h"
#include "tests/unit/commands/harness.h"

namespace guccho::commands::testing::documents {
namespace {

using namespace std::string_literals;

class Json : public ::testing::Test {
 protected:
  // A bulk string comes without its frame.
  std::string run(std::initializer_list<std::string_view> request) {
    const std::string reply = node_.run(std::span(request));
    const size_t begin = reply.find('|') + 1;
    return reply.starts_with('$') && begin < reply.size() ? reply.substr(begin, reply.size() - begin - 1) : reply;
  }
  std::string stored(std::string_view text) {
    const std::string reply = run({"JSON.SET", "d", "$", text});
    return reply == "+OK|" ? run({"JSON.GET", "d"}) : reply;
  }
  std::string restored(uint64_t version, std::string_view content) {
    std::string payload = "\x07";
    rdb::append_length(payload, rdb::module_id("ReJSON-RL", version));
    payload += '\x05';
    rdb::append_string(payload, content, true);
    payload += '\0';
    rdb::append_footer(payload, rdb::kWrittenVersion);
    const std::string reply = run({"RESTORE", "d", "0", payload, "REPLACE"});
    return reply == "+OK|" ? run({"JSON.GET", "d"}) : reply;
  }

  Node node_;
};

std::string repeated(std::string_view text, size_t times) {
  std::string all;
  for (; times > 0; --times) all += text;
  return all;
}

TEST_F(Json, MembersKeepTheirOrderAndNumbersTheirForm) {
  for (const char* text :
       {R"({"z":1.0,"a":1,"":"\"\\\n\u001fé"})", "[0.0,-0.0,0.00001,1e-6,1.5e300,1000000000000000.0,1e16]",
        "[18446744073709551615,-9223372036854775808,0.30000000000000004,5e-324,-21474836.47]"})
    EXPECT_EQ(stored(text), text);
  EXPECT_EQ(stored("\xef\xbb\xbf [1.50,\r\n 1E2, 100000000000000000000]\n"), "[1.5,100.0,1e20]");
  EXPECT_EQ(stored(R"({"a":1,"b":2,"a":3})"), R"({"a":3,"b":2})");
  stored("18446744073709551615");
  EXPECT_EQ(run({"JSON.RESP", "d"}), "18446744073709551615");
}

TEST_F(Json, BrokenInputNamesItsPositionAndChangesNothing) {
  stored("[1]");
  EXPECT_TRUE(stored("{\n \"a\": x}").starts_with("-ERR invalid JSON at line 2 column 7: invalid literal|"));
  EXPECT_TRUE(stored("\"\xff\"").contains("line 1 column 2: invalid string: ill-formed UTF-8"));
  EXPECT_TRUE(stored("1\0"s).contains("line 1 column 2"));
  EXPECT_TRUE(stored("").contains("line 1 column 1"));
  EXPECT_TRUE(stored("1e999").contains("out of range"));
  EXPECT_TRUE(run({"JSON.ARRAPPEND", "d", "$", "2", "[,"}).contains("line 1 column 2"));
  EXPECT_EQ(run({"JSON.DEL", "d", "$[0"}), "-ERR invalid JSONPath at offset 3: expected ']'|");
  for (const char* path : {"", "$.", "$..", "$ ", "$[01]", "$['a]", "$[?1]", "$[?@.*==1]", "$[?f(@)]", "$['\\x']"})
    EXPECT_TRUE(run({"JSON.DEL", "d", path}).starts_with("-ERR invalid JSONPath at offset")) << path;
  EXPECT_EQ(run({"JSON.GET", "d"}), "[1]");
}

TEST_F(Json, Filters) {
  stored(R"({"limit":2,"x-1":[{"n":1,"s":"Ab"},{"n":2.0,"s":"é\r","t":[1,2]},{"n":3,"t":[]}]})");
  const std::pair<const char*, const char*> cases[] = {{"(@.n>=$.limit&&@.s)", "[2.0]"},
                                                       {"!@.s||@.n==1.0", "[1,3]"},
                                                       {"@.s!='Ab'", "[2.0,3]"},
                                                       {"@.s<'b'", "[1]"},
                                                       {"length(@.s)==2", "[1,2.0]"},
                                                       {"count(@..*)>2", "[2.0]"},
                                                       {"value(@.t[?@>1])==2", "[2.0]"},
                                                       {"match(@.s,'..')", "[1]"},
                                                       {"search(@.s,'b')", "[1]"},
                                                       {"@.s=~'(?i)^a'", "[1]"},
                                                       {"@.s=~'('", "[]"},
                                                       {"@.n in [2,3]", "[2.0,3]"},
                                                       {"@.n nin @.t", "[1,3]"},
                                                       {"@.t subsetof [1]", "[3]"},
                                                       {"@.t anyof [1]", "[2.0]"},
                                                       {"@.t noneof [1]", "[3]"},
                                                       {"@.t size 2", "[2.0]"},
                                                       {"@.t empty true", "[3]"},
                                                       {R"(@=={"t":[],"n":3})", "[3]"}};
  for (const auto& [filter, found] : cases)
    EXPECT_EQ(run({"JSON.GET", "d", "$.x-1[?"s + filter + "].n"}), found) << filter;
}

TEST_F(Json, LegacyPathsAndEffects) {
  const Step steps[] = {
      {"JSON.SET d a 1", "-ERR new objects must be created at the root|", "", ""},
      {"JSON.SET d . '{\"a\":[1],\"t\":true}' NX", "+OK|", R"(JSON.SET d . {"a":[1],"t":true} NX)", "json.set d"},
      {"JSON.SET d x.y 1", "$-1|", "", ""},
      {"JSON.SET d $..x 1", "-ERR wrong static path|", "", ""},
      {"JSON.MSET d $.t 1 d $.x 2 DRYRUN", "+OK|", "", ""},
      {"JSON.GET d x", "-ERR Path '$.x' does not exist|"},
      {"JSON.GET d a .t a", R"($19|{"a":[1],".t":true}|)"},
      {"JSON.GET d t $.x", R"($21|{"t":[true],"$.x":[]}|)"},
      {"JSON.GET d INDENT - NEWLINE / $ SPACE _", R"($40|[/-{/--"a":_[/---1/--],/--"t":_true/-}/]|)"},
      {"JSON.RESP d", "*5|+{|$1|a|*2|+[|:1|$1|t|+true|"},
      {"JSON.ARRLEN d t", "-WRONGTYPE wrong type of path value - expected array but found boolean|"},
      {"JSON.ARRPOP d t", "-ERR Path '$.t' does not exist or not an array|", "", ""},
      {"JSON.TOGGLE d t", "$5|false|", "JSON.TOGGLE d t", "json.toggle d"},
      {"JSON.NUMINCRBY d $..* 1", "$13|[null,null,2]|"},
      {"JSON.NUMPOWBY d a[0] 64", "-ERR numeric overflow|"},
      {"JSON.NUMPOWBY d a[0] -1", "$3|0.5|"},
      {"JSON.NUMPOWBY d a[0] -2000", "-ERR result is not a number|"},
      {"EXPIRE d 100", ":1|"},
      {"JSON.SET d $ [] FPHA fp8", "-ERR syntax error|"},
      {"JSON.SET d $ [] XX FPHA Fp32", "+OK|"},
      {"TTL d", ":100|"},
      {"JSON.DEBUG MEMORY d", ":3|"},
      {"TYPE d", "+ReJSON-RL|"},
      {"SCAN 0 TYPE ReJSON-RL COUNT 100000", "*2|$1|0|*1|$1|d|"},
      {"GET d", kWrongType},
      {"JSON.FORGET d", ":1|", "JSON.FORGET d", "json.del d"},
      {"JSON.ARRLEN d", "$-1|"},
      {"JSON.ARRLEN d $", "-ERR could not perform this operation on a key that doesn't exist|"},
  };
  run_steps(node_, steps);
}

TEST_F(Json, ALimitRefusesTheWholeCommand) {
  const auto nested = [](size_t depth) { return repeated("[", depth) + "0" + repeated("]", depth); };
  EXPECT_EQ(stored(nested(128)), nested(128));
  EXPECT_TRUE(stored(repeated("[", 129) + repeated("]", 129)).contains("at most 128 levels"));
  EXPECT_TRUE(run({"JSON.DEL", "d", "$" + repeated("[0,0]", 128)}).contains("50 million steps"));
  stored("[[0],0]");
  EXPECT_TRUE(run({"JSON.SET", "d", "$..[?@==0]", nested(127)}).contains("at most 128 levels"));
  EXPECT_EQ(run({"JSON.GET", "d"}), "[[0],0]");
  EXPECT_TRUE(run({"JSON.GET", "d", repeated(".a", 40'000)}).contains("at most 64 KiB"));
  EXPECT_TRUE(run({"JSON.GET", "d", "$" + repeated("[?@", 17) + repeated("]", 17)}).contains("at most 16 deep"));
  EXPECT_EQ(run({"JSON.GET", "d", "$['" + repeated("a", 80'000) + "']"}), "[]");
  stored("[" + repeated("0,", 9999) + "0]");
  EXPECT_TRUE(run({"JSON.SET", "d", "$[*]", '"' + repeated("a", 80'000) + '"'}).contains("at most 256 MiB"));
  stored("[\"" + repeated("a", 80'000) + "\"]");
  EXPECT_TRUE(run({"JSON.GET", "d", "$[" + repeated("0,", 9999) + "0]"}).contains("50 million steps"));
}

TEST_F(Json, RestoreReadsTextAndCbor) {
  const std::string big = "[" + repeated(R"({"a":[1,2,"],"]},)", 20'000) + "0]";
  EXPECT_TRUE(restored(3, big) == big);
  EXPECT_EQ(restored(3, "42"), "42");
  EXPECT_EQ(restored(4, "\xa2\x61x\x85\x18\x64\x38\x63\xf9\x3e\x00\xf5\xf6\x61y\xd8\x55\x44\x00\x00\xc0\xbf"s),
            R"({"x":[100,-100,1.5,true,null],"y":[-1.5]})");
  EXPECT_EQ(restored(4, "\x82\xd8\x4d\x42\xfe\xff\xda\x00\x01\x00\x00\x42\x80\x3f"s), "[[-2],[1.0]]");
  for (const auto& [version, content] : {std::pair{3, big + ","},
                                         {3, ""},
                                         {2, "1"},
                                         {4, "\x9b\xff\xff\xff\xff\xff\xff\xff\xff"},
                                         {4, "\xa1\x01\x01"},
                                         {4, "\xf9\x7c\x01"}})
    EXPECT_TRUE(restored(version, content).starts_with("-ERR Bad data format")) << content;
  EXPECT_EQ(run({"JSON.GET", "d"}), "[[-2],[1.0]]");
}

}  // namespace
}  // namespace guccho::commands::testing::documents
