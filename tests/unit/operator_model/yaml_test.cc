// Merge keys as kubectl reads them, and the limits of a large text.
#include "operator/model/yaml.h"

#include <gmock/gmock.h>

#include "operator/model/parse.h"

namespace guccho::ops {
namespace {

// The JSON of the value, or the error.
std::string merged(const std::string& value) {
  const auto got = json_of_yaml("a: &a {x: 1, w: 1}\nb: &b {x: 2, z: 2}\nc: " + value);
  return got ? got->at("c").dump() : got.error().text;
}

std::string repeat(const std::string& text, size_t times) {
  std::string out;
  for (size_t i = 0; i < times; ++i) out += text;
  return out;
}

TEST(YamlMerge, GivesTheValuesThatKubectlGives) {
  EXPECT_EQ(merged("{<<: *a, x: 9}"), R"({"w":1,"x":9})");
  EXPECT_EQ(merged("{v: 9, x: 1, <<: *a}"), R"({"v":9,"w":1,"x":1})");
  EXPECT_EQ(merged("{<<: [*a, *b]}"), R"({"w":1,"x":1,"z":2})");
  EXPECT_EQ(merged("{<<: *a, <<: *b}"), R"({"w":1,"x":2,"z":2})");
  EXPECT_EQ(merged("\n  <<:\n    <<: *b\n    v: 5\n"), R"({"v":5,"x":2,"z":2})");
  EXPECT_EQ(merged("{'<<': *a}"), R"({"<<":{"w":1,"x":1}})");
}

TEST(YamlMerge, RefusesByName) {
  EXPECT_EQ(merged("{x: 9, <<: *a}"), "line 3: c.<<: kubectl would let this merge replace x: put the merge key first");
  EXPECT_EQ(merged("{<<: [*a, 1]}"), "line 3: c.<<: the merge key takes a mapping, or a list of mappings");
  EXPECT_EQ(merged("{<<: *a, x: 8, x: 9}"), "line 3: c.x: given twice");
  EXPECT_THAT(merged("&c {<<: *c}"), testing::EndsWith("nested deeper than 64"));
}

TEST(YamlMerge, AnErrorNamesTheLineOfTheMergedField) {
  const auto got = parse_manifest(
      "apiVersion: guccho.io/v1\nkind: RedisCluster\nmetadata: {name: c}\nspec:\n"
      "  <<:\n    replicasPerPrimary: 1\n    primaries: 0\n");
  EXPECT_THAT(got.error().text, testing::StartsWith("line 7: spec.primaries: "));
}

TEST(YamlLimits, CountValuesAndNotTheCommasOfAText) {
  const std::string commas = repeat("1,", 110'000);
  EXPECT_EQ(json_of_yaml("[\"" + commas + "\"]").value().at(0), commas);
  EXPECT_EQ(json_of_yaml("[" + commas + "]").error().text, "more than 100000 values");
}

// yaml-cpp finds one empty document after another here, without end.
TEST(YamlLimits, EndAtALoneComma) {
  EXPECT_FALSE(documents_of_yaml(","));
}

TEST(YamlLimits, TakeEachEndOfAText) {
  for (const char* text :
       {"a:\n", "a: |\n", "a: >-\n  b \n\n", "a:\n- \n", "a: 'b'\r\n---\r\n", "a: &b\n...\n", "a: # '\n"}) {
    EXPECT_TRUE(json_of_yaml(text)) << text;
  }
}

TEST(JsonLimits, AKeyIsRepeatedOnlyWithinOneObject) {
  EXPECT_EQ(parse_resource(R"({"a": [{"a": 1}, {"a": {"a": 1}}]})").error().text, "apiVersion: is required");
  EXPECT_EQ(parse_resource(R"({"a": [{"b": {"c": 1}, "b": 2}]})").error().text, "b: given twice");
  EXPECT_EQ(parse_resource(R"({"a": 1e999})").error().text, "a number is too large");
}

}  // namespace
}  // namespace guccho::ops
