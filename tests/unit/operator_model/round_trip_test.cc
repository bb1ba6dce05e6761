// No field is lost between a resource's text and its values, and what a release stored still opens.
#include <gtest/gtest.h>

#include <nlohmann/json.hpp>
#include <string>

#include "operator/model/crd.h"
#include "operator/model/parse.h"
#include "operator/model/schema.h"
#include "operator/model/yaml.h"
#include "tests/unit/operator_model/files.h"

namespace guccho::ops {
namespace {

using nlohmann::json;

// Every property of the schema is in the value, and is not what it would be by default.
void expect_all(const json& schema, const json& value, const std::string& path) {
  if (value.is_array()) {
    ASSERT_FALSE(value.empty()) << path;
    return expect_all(schema.at("items"), value.front(), path + "[]");
  }
  const json properties = schema.value("properties", json::object());
  for (const auto& [name, part] : properties.items()) {
    const std::string where = path + "." + name;
    if (where == "spec.auth.passwordFile") continue;     // excluded by secretName; has a test of its own
    if (where == "spec.bootstrap.restore.at") continue;  // likewise, by backup
    // The first listener's target and type exclude them, so the second one has them.
    if (where == "spec.listeners[].nodePort" || where == "spec.listeners[].allowFrom") continue;
    if (where == "spec.listeners[].loadBalancerClass") continue;
    ASSERT_TRUE(value.contains(name)) << where << " is missing in every-field.yaml";
    EXPECT_NE(value[name], part.value("default", json())) << where;
    expect_all(part, value[name], where);
  }
}

TEST(RoundTrip, OfEveryField) {
  const json file = *json_of_yaml(file_text(GUCCHO_SOURCE_DIR "/tests/unit/operator_model/every-field.yaml"));
  const json crd = *json_of_yaml(kCrdYaml);
  const json& fields = crd.at("/spec/versions/0/schema/openAPIV3Schema/properties"_json_pointer);
  expect_all(fields["spec"], file["spec"], "spec");
  expect_all(fields["status"], file["status"], "status");

  const auto cluster = parse_resource(file.dump());
  ASSERT_TRUE(cluster) << cluster.error().text;
  EXPECT_EQ(json::parse(to_json(*cluster)), file);
  const auto status = status_from_json(status_to_json(cluster->status));
  ASSERT_TRUE(status) << status.error().text;
  EXPECT_EQ(*status, cluster->status);
}

TEST(RoundTrip, OfAPasswordFile) {
  const auto cluster = parse_resource(
      "apiVersion: guccho.io/v1\nkind: RedisCluster\nmetadata: {name: c}\n"
      "spec: {primaries: 1, auth: {passwordFile: /p}}");
  ASSERT_TRUE(cluster) << cluster.error().text;
  EXPECT_EQ(cluster->spec.auth, (AuthSpec{.secret_name = {}, .password_file = "/p"}));
  EXPECT_EQ(parse_resource(to_json(*cluster))->spec, cluster->spec);
}

TEST(RoundTrip, OfARestoreToATime) {
  const auto cluster = parse_resource(
      "apiVersion: guccho.io/v1\nkind: RedisCluster\nmetadata: {name: c}\n"
      "spec: {primaries: 1, bootstrap: {restore: {storeName: s, at: '2024-05-01T12:20:30+02:00'}}}");
  ASSERT_TRUE(cluster) << cluster.error().text;
  EXPECT_EQ(cluster->spec.transfers.restore.value_or(RestoreSpec()).at, "2024-05-01T12:20:30+02:00");
  EXPECT_EQ(parse_resource(to_json(*cluster))->spec, cluster->spec);
}

// Each value in turn is missing behind its colon. Only those that the schema demands are an error.
TEST(RoundTrip, WithoutOneValue) {
  const json file = *json_of_yaml(file_text(GUCCHO_SOURCE_DIR "/tests/unit/operator_model/every-field.yaml"));
  int accepted = 0;
  int refused = 0;
  const json values = file.flatten();
  for (const auto& [pointer, unused] : values.items()) {
    for (json::json_pointer at(pointer); !at.empty(); at.pop_back()) {
      json damaged = file;
      damaged[at] = nullptr;
      const auto cluster = parse_resource(damaged.dump());
      ++(cluster ? accepted : refused);
      if (!cluster) continue;
      EXPECT_TRUE(parse_resource(to_json(*cluster))) << at;
    }
  }
  EXPECT_GT(accepted, 50);
  EXPECT_GT(refused, 10);
}

// tests/compat/released/COMMIT holds what that release wrote.
TEST(Released, StateDirectoriesOpen) {
  int seen = 0;
  for (const auto& release : std::filesystem::directory_iterator(GUCCHO_SOURCE_DIR "/tests/compat/released")) {
    for (const auto& state : std::filesystem::directory_iterator(release.path() / "state")) {
      const auto cluster = parse_resource(file_text(state.path() / "resource.json"));
      ASSERT_TRUE(cluster) << state.path() << ": " << cluster.error().text;
      const auto status = status_from_json(file_text(state.path() / "status.json"));
      ASSERT_TRUE(status) << state.path() << ": " << status.error().text;
      // Nothing that the release wrote is lost when it is written again.
      const json resource = json::parse(file_text(state.path() / "resource.json"));
      const json written = json::parse(to_json(*cluster));
      EXPECT_EQ(written.at("metadata"), resource.at("metadata"));
      for (const auto& [name, value] : resource.at("spec").items())
        EXPECT_EQ(written.at("spec").at(name), value) << name;
      EXPECT_EQ(nlohmann::ordered_json::parse(status_to_json(*status)),
                nlohmann::ordered_json::parse(file_text(state.path() / "status.json")));
      EXPECT_EQ(status->nodes.size(), static_cast<size_t>(cluster->spec.total()));
      ++seen;
    }
  }
  EXPECT_GE(seen, 1);
}

void expect_stored_resource_opens(const std::string& commit, const std::string& version,
                                  const std::string& file = "resource.json") {
  SCOPED_TRACE(version + " " + file);
  const std::string text = file_text(GUCCHO_SOURCE_DIR "/tests/compat/released/" + commit + "/kubernetes/" + file);
  const auto cluster = parse_resource(text);
  ASSERT_TRUE(cluster) << cluster.error().text;
  const json stored = json::parse(text);
  EXPECT_EQ(json::parse(status_to_json(cluster->status)), stored.at("status"));
  EXPECT_EQ(cluster->status.version, version);
  EXPECT_EQ(cluster->status.nodes.size(), 4u);
  // The spec that is written again has every stored value, and may have empty fields besides.
  const json written = json::parse(to_json(*cluster)).at("spec");
  json with_stored = written;
  with_stored.merge_patch(stored.at("spec"));
  EXPECT_EQ(with_stored, written);
}

TEST(Released, AResourceThatKubernetesStoredOpens) {
  expect_stored_resource_opens("324818f", "0.1.0");
  expect_stored_resource_opens("0838aff", "0.2.0");
  expect_stored_resource_opens("15e9b1b", "0.3.0");
  expect_stored_resource_opens("3cb09ee9", "0.4.0");
  expect_stored_resource_opens("0a889af4", "0.5.0");
  expect_stored_resource_opens("0a889af4", "0.5.0", "hibernated.json");
}

}  // namespace
}  // namespace guccho::ops
