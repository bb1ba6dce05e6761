// How texts become resources: one table of good and bad ones, encodings, defaults, times and the samples.
#include "operator/model/parse.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include <filesystem>
#include <string>
#include <vector>

#include "operator/model/crd.h"
#include "operator/model/print.h"
#include "tests/unit/operator_model/files.h"

namespace guccho::ops::parse_test {
namespace {

using testing::HasSubstr;
using testing::StartsWith;

std::string resource(const std::string& spec) {
  return "apiVersion: guccho.io/v1\nkind: RedisCluster\nmetadata: {name: c}\nspec: " + spec + "\n";
}

struct Case {
  std::string name;
  std::string text;
  std::string error;  // how it starts; empty: accepted
};

// What the schema says about fields is in tests/e2e/admission/cases.json; here is how texts become fields, and where
// errors are said to be.
const std::vector<Case>& cases() {
  static const std::string smallest = resource("{primaries: 1}");
  static const std::string zeros(200'000, '0');
  static const std::vector<Case> table = {
      {"smallest", smallest, ""},
      {"json", R"({"apiVersion":"guccho.io/v1","kind":"RedisCluster","metadata":{"name":"c"},"spec":{"primaries":2}})",
       ""},
      {"yaml that begins with a brace",
       "{apiVersion: guccho.io/v1, kind: RedisCluster, metadata: {name: c}, spec: {primaries: 1}}", ""},
      {"metadata of a live object",
       "apiVersion: guccho.io/v1\nkind: RedisCluster\nmetadata: {name: c, namespace: prod, uid: u,"
       " labels: {a: b}, generation: 7, resourceVersion: '9'}\nspec: {primaries: 1}",
       ""},
      {"a very long quantity", resource("{primaries: 1, persistence: {storage: {size: 1" + zeros + "}}}"), ""},
      {"a very long bad quantity", resource("{primaries: 1, persistence: {storage: {size: 1" + zeros + "x}}}"),
       "line 4: spec.persistence.storage.size: "},
      {"the line of a field", resource("\n  primaries: 3\n  replicasPerPrimary: 99\n"),
       "line 6: spec.replicasPerPrimary: must be at most 32, is 99"},
      {"the line of a directive", resource("\n  primaries: 3\n  config:\n    hz: 10\n    port: 1\n"),
       "line 8: spec.config.port: the operator chooses where nodes listen"},
      {"the line of an entry", resource("\n  primaries: 3\n  imagePullSecrets:\n  - name: a\n  - nam: b\n"),
       "line 8: spec.imagePullSecrets[1].nam: unknown field (did you mean 'name'?)"},
      {"the line of what lacks a field", resource("\n  replicasPerPrimary: 1"), "line 4: spec.primaries: is required"},
      {"a line of json",
       "{\"apiVersion\": \"guccho.io/v1\", \"kind\": \"RedisCluster\",\n\"metadata\": {\"name\": \"c\"},\n\"spec\":\n"
       "{\"primaries\": 0}}",
       "line 4: spec.primaries: must be at least 1, is 0"},
      {"boolean directive", resource("{primaries: 3, config: {lazyfree-lazy-expire: yes}}"),
       "line 4: spec.config.lazyfree-lazy-expire: must be a string or an integer, is boolean true (quote yes and no)"},
      {"directive without a value", resource("{primaries: 3, config: {save-path: }}"),
       "line 4: spec.config.save-path: must be"},
      {"unknown metadata field",
       "apiVersion: guccho.io/v1\nkind: RedisCluster\nmetadata: {name: c, color: red}\n"
       "spec: {primaries: 1}",
       "line 3: metadata.color: unknown field"},
      {"an annotation that is a number",
       "apiVersion: guccho.io/v1\nkind: RedisCluster\nmetadata: {name: c, annotations: {guccho.io/rebalance: 1}}\n"
       "spec: {primaries: 1}",
       "line 3: metadata.annotations.guccho.io/rebalance: must be of type string, is integer 1"},
      {"no name", "apiVersion: guccho.io/v1\nkind: RedisCluster\nspec: {primaries: 1}",
       "line 1: metadata.name: is required"},
      {"other version of the API",
       "apiVersion: guccho.io/v2\nkind: RedisCluster\nmetadata: {name: c}\nspec: {primaries: 1}",
       "line 1: apiVersion: \"guccho.io/v2\" is not known, want guccho.io/v1"},
      {"other kind", "apiVersion: guccho.io/v1\nkind: Pod\nmetadata: {name: c}\nspec: {primaries: 1}",
       "line 2: kind: \"Pod\""},
      {"key twice", resource("{primaries: 1, primaries: 2}"), "line 4: spec.primaries: given twice"},
      {"key twice in json", R"({"kind":"RedisCluster","kind":"RedisCluster"})", "line 1: kind: given twice"},
      {"an empty document before it", "---\n# nothing\n---\n" + smallest, ""},
      {"beside its namespace", "apiVersion: v1\nkind: Namespace\nmetadata: {name: c}\n---\n" + smallest, ""},
      {"the line behind another document", "apiVersion: v1\nkind: Namespace\n---\n" + resource("{primaries: 0}"),
       "line 7: spec.primaries: "},
      {"two clusters", smallest + "---\n" + smallest, "has 2 RedisClusters: want one in a file"},
      {"a list with one cluster",
       "apiVersion: v1\nkind: List\nitems:\n- apiVersion: guccho.io/v1\n  kind: RedisCluster\n  metadata: {name: c}\n"
       "  spec: {primaries: 1}\nmetadata: {resourceVersion: ''}\n",
       ""},
      {"a list with a wrong cluster",
       "apiVersion: v1\nkind: List\nitems:\n- apiVersion: guccho.io/v1\n  kind: RedisCluster\n  metadata: {name: c}\n"
       "  spec: {primaries: 0}\n",
       "line 7: spec.primaries: "},
      {"an empty list", "apiVersion: v1\nkind: List\nitems: []\n", "empty"},
      {"other objects", "kind: Pod\n---\nkind: Secret\n", "has 2 objects, none of them a RedisCluster"},
      {"empty", "", "empty"},
      {"only a comment", "# nothing\n", "empty"},
      {"a list of numbers", "- 1\n", "line 1: not a resource"},
      {"broken yaml", "apiVersion: [", "line "},
      {"broken json", "{\"a\":", "line "},
      {"a tab as indentation", "spec:\n\tprimaries: 3\n", "line 2: illegal map value (line 2 begins with a tab"},
      {"a no-break space", "spec:\n  primaries:\u00A03\n  config: {}\n",
       "line 3: illegal map value (line 2 has a no-break space"},
      {"a fence of Markdown", "```yaml\n" + smallest + "```\n", "line 1: unknown token (line 1 is a Markdown fence"},
      {"a comment in json", "// ours\n{\n  \"kind\": \"RedisCluster\"\n}\n", "line 3: illegal map value (line 1 begins with //"},
      {"an open quote", resource("\n  primaries: 1\n  image: 'x\n  replicasPerPrimary: 2"), "a quote is opened"},
      {"a name without a value",
       "apiVersion: guccho.io/v1\nkind: RedisCluster\nmetadata:\n  name:\nspec: {primaries: 1}",
       "line 4: metadata.name: is required"},
      {"a code page", "# caf\xE9\n" + smallest, "line 1: byte 0xe9 is no UTF-8"},
      {"aliases that explode",
       "a: &a [1,1,1,1,1,1,1,1,1,1]\nb: &b [*a,*a,*a,*a,*a,*a,*a,*a,*a,*a]\nc: &c [*b,*b,*b,*b,*b,*b,*b,*b,*b,*b]\n"
       "d: &d [*c,*c,*c,*c,*c,*c,*c,*c,*c,*c]\ne: &e [*d,*d,*d,*d,*d,*d,*d,*d,*d,*d]\n",
       "more than 100000 values"},
      {"aliases of a long text", "a: &a " + std::string(1'500'000, 'x') + "\nb: [*a,*a,*a,*a,*a,*a,*a,*a,*a,*a]\n",
       "more than 12582912 bytes"},
      {"nested too deep", "a: " + std::string(100, '[') + std::string(100, ']'), "line 1: a[0]"},
      {"too large", std::string((3 << 20) + 1, '#'), "larger than"},
  };
  return table;
}

TEST(ParseManifest, TableOfTexts) {
  for (const Case& c : cases()) {
    const auto got = parse_manifest(c.text);
    if (c.error.empty()) {
      EXPECT_TRUE(got) << c.name << ": " << got.error().text;
    } else {
      ASSERT_FALSE(got) << c.name;
      EXPECT_THAT(got.error().text, StartsWith(c.error)) << c.name;
    }
  }
}

std::string utf16(const std::string& ascii, bool big_endian) {
  std::string out;
  for (const char c : ascii) out += big_endian ? std::string({'\0', c}) : std::string({c, '\0'});
  return out;
}

TEST(ParseManifest, TakesFilesAsEditorsSaveThem) {
  const std::string yaml = resource("\n  primaries: 3\n  config:\n    maxmemory-policy: allkeys-lru\n");
  const std::string json = to_json(*parse_resource(yaml));
  const auto windows = [](const std::string& text) {
    std::string out;
    for (const char c : text) out += c == '\n' ? std::string("\r\n") : std::string(1, c);
    return out;
  };
  for (const std::string& text : {yaml, json, windows(yaml), windows(json)}) {
    for (const std::string& saved : {text, "\xEF\xBB\xBF" + text}) {
      const auto got = parse_manifest(saved);
      ASSERT_TRUE(got) << got.error().text;
      EXPECT_EQ(to_json(*got), json);
    }
    for (const std::string& saved : {"\xFF\xFE" + utf16(text, false), utf16(text, false), utf16(text, true)}) {
      const auto got = parse_manifest(saved);
      ASSERT_FALSE(got);
      EXPECT_THAT(got.error().text, HasSubstr("save it as UTF-8"));
    }
  }
}

TEST(ParseManifest, QuotesOnlyTheEndsOfALongKey) {
  const std::string field = "\n  ? " + std::string(20'000, 'k') + "\n  : 1";
  for (const auto& [fields, reason] : {std::pair(field, "unknown field"), std::pair(field + field, "given twice")}) {
    const auto got = parse_manifest(resource("\n  primaries: 1" + fields));
    ASSERT_FALSE(got);
    EXPECT_LT(got.error().text.size(), 1000U);
    EXPECT_THAT(got.error().text, testing::AllOf(HasSubstr("spec.kkk"), HasSubstr(reason)));
  }
}

TEST(ParseManifest, TakesAnyCharacterInJson) {
  const std::string head =
      R"({"apiVersion":"guccho.io/v1","kind":"RedisCluster","metadata":{"name":"c","annotations":{"a":")";
  const std::string tail = R"("}},"spec":{"primaries":1}})";
  for (const char* text : {"\\ud83d\\ude00", "\xF0\x9F\x98\x80", "\\u00e9\\/\\n"}) {
    const auto got = parse_manifest(head + text + tail);
    EXPECT_TRUE(got) << text << ": " << got.error().text;
  }
}

TEST(ParseUsers, SkipsNoDocumentThatMayBeAUser) {
  const auto users = [](const std::string& head) {
    return parse_users(resource("{primaries: 1}") + "---\n" + head +
                       "\nmetadata: {name: cart}\nspec: {clusterName: c, rules: +get}");
  };
  EXPECT_EQ(users("apiVersion: guccho.io/v1\nkind: RedisUser").value().size(), 1U);
  for (const char* other : {"apiVersion: v1\nkind: Secret", "apiVersion: guccho.io/v1\nkind: RedisBackupStore"}) {
    EXPECT_TRUE(users(other).value().empty()) << other;
  }
  for (const auto& [head, error] :
       {std::pair("apiVersion: guccho.io/v1\nkind: Redisuser", "line 7: kind: \"Redisuser\" is not known"),
        std::pair("apiVersion: guccho.io/v1\nkind: User", "line 7: kind: \"User\" is not known"),
        std::pair("apiVersion: guccho.io/v1\nKind: RedisUser", "kind: is required"),
        std::pair("apiVersion: gucho.io/v1\nkind: redisuser", "line 6: apiVersion: ")}) {
    const auto got = users(head);
    ASSERT_FALSE(got) << head;
    EXPECT_THAT(got.error().text, HasSubstr(error));
  }
}

TEST(ParseResource, RefusesWhatIsNestedTooDeep) {
  std::string deep;
  for (int i = 0; i < 200'000; ++i) deep += "{\"a\":";
  const auto got = parse_resource(deep + "1" + std::string(200'000, '}'));
  ASSERT_FALSE(got);
  EXPECT_EQ(got.error().text, "nested deeper than 64");
  EXPECT_FALSE(parse_manifest(deep));
}

TEST(ParseResource, FillsDefaultsFromTheSchema) {
  const auto got = parse_resource(resource("{primaries: 3}"));
  ASSERT_TRUE(got) << got.error().text;
  EXPECT_EQ(got->key.str(), "default/c");
  EXPECT_EQ(got->spec.replicas_per_primary, 1);
  EXPECT_EQ(got->spec.version, "") << "a default would be stored in every resource, and hold it there";
  EXPECT_EQ(got->spec.persistence.mode, PersistenceMode::kNone);
  EXPECT_EQ(got->spec.local.host, "127.0.0.1");
  EXPECT_EQ(got->spec.total(), 6);
}

TEST(Print, RefusesABrokenStatus) {
  EXPECT_FALSE(status_from_json("{\"phase\": 1}"));
  EXPECT_FALSE(status_from_json("{\"nodes\": [{\"id\": \"x\", \"shard\": 0, \"ordinal\": 0, \"role\": \"primary\"}]}"));
  EXPECT_FALSE(status_from_json("{\"moves\": {\"slotsLeft\": 1, \"slotsTotal\": 2, \"began\": \"yesterday\"}}"));
  EXPECT_FALSE(status_from_json("["));
  EXPECT_FALSE(status_from_json("[]"));
}

TEST(Print, NamesTheFieldOfABrokenTime) {
  const auto status = status_from_json(R"({"losses": [{"shard": 0, "reason": "R", "time": "2024-05-01T10:20:30Z"},
                                                      {"shard": 1, "reason": "R", "time": "noon"}]})");
  ASSERT_FALSE(status);
  EXPECT_EQ(status.error().text, "status.losses[1].time: 'noon' is not a UTC time such as 2024-05-01T10:20:30Z");
  const auto cluster =
      parse_manifest(resource("{primaries: 1}") + "\nstatus: {moves: {slotsLeft: 1, slotsTotal: 2, began: noon}}");
  ASSERT_FALSE(cluster);
  EXPECT_THAT(cluster.error().text, HasSubstr(": status.moves.began: 'noon' is not"));
}

TEST(Print, MendsWhatAStatusLacksOrOverstates) {
  const auto status = status_from_json(R"({"observedGeneration": -1, "lastChecked": "noon", "shards": 99999,
      "volumes": {}, "forgottenNodes": ["x", "0123456789012345678901234567890123456789"],
      "losses": [{"shard": 0, "reason": "R", "time": "2024-05-01T10:20:30Z"}]})");
  ASSERT_TRUE(status) << status.error().text;
  EXPECT_EQ(status->observed_generation, 0);
  EXPECT_FALSE(status->checked);
  EXPECT_EQ(status->shards, kSlotCount);
  EXPECT_EQ(status->volumes->state, VolumeChange::State::kUnconfirmed);
  EXPECT_EQ(status->forgotten_nodes.size(), 1u);
  EXPECT_EQ(status->losses.at(0).noticed, *parse_time("2024-05-01T10:20:30Z"));
}

TEST(Print, Times) {
  EXPECT_EQ(time_text(UnixMillis(Millis(1714558830123))), "2024-05-01T10:20:30.123Z");
  EXPECT_EQ(*parse_time("2024-05-01T10:20:30.123Z"), UnixMillis(Millis(1714558830123)));
  EXPECT_EQ(*parse_time("2024-05-01T10:20:30Z"), UnixMillis(Millis(1714558830000)));
  for (const char* bad :
       {"", "2024-05-01", "2024-02-30T10:20:30Z", "2024-05-01T10:20:30+01:00", "2024-05-01T25:20:30Z",
        "infinite-future", "99999999999-05-01T10:20:30Z"}) {
    EXPECT_FALSE(parse_time(bad)) << bad;
  }
}

TEST(Samples, AreAccepted) {
  int seen = 0;
  for (const auto& entry : std::filesystem::directory_iterator(GUCCHO_SOURCE_DIR "/deploy/manifests/samples")) {
    const auto got = parse_manifest(file_text(entry.path()));
    EXPECT_TRUE(got) << entry.path() << ": " << got.error().text;
    ++seen;
  }
  EXPECT_GE(seen, 4);
}

TEST(Crd, IsTheFileItself) {
  EXPECT_EQ(kCrdYaml, file_text(GUCCHO_SOURCE_DIR "/deploy/manifests/crd/redisclusters.guccho.io.yaml"));
}

}  // namespace
}  // namespace guccho::ops::parse_test
