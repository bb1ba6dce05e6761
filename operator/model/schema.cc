// The evaluator of structural schemas.
#include "operator/model/schema.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <limits>
#include <set>
#include <string>

#include "node/base/spelling.h"
#include "operator/model/yaml.h"

namespace guccho::ops {
namespace {

using nlohmann::json;

constexpr size_t kNoLimit = std::numeric_limits<size_t>::max();

constexpr std::array<std::string_view, 23> kKeywords = {"type",
                                                        "properties",
                                                        "required",
                                                        "additionalProperties",
                                                        "items",
                                                        "default",
                                                        "enum",
                                                        "minimum",
                                                        "maximum",
                                                        "minLength",
                                                        "maxLength",
                                                        "minItems",
                                                        "maxItems",
                                                        "maxProperties",
                                                        "pattern",
                                                        "format",
                                                        "description",
                                                        "x-kubernetes-int-or-string",
                                                        "x-kubernetes-list-type",
                                                        "x-kubernetes-list-map-keys",
                                                        "x-kubernetes-map-type",
                                                        "x-kubernetes-validations",
                                                        "x-kubernetes-preserve-unknown-fields"};

// What a rule may say about itself. optionalOldSelf, for one, would change what it means.
constexpr std::array<std::string_view, 4> kRuleKeywords = {"rule", "message", "fieldPath", "reason"};

// The fields that the API server adds to what a schema says of an object's metadata.
const json& object_meta() {
  static const json fields = json::parse(R"({
    "name": {"type": "string"}, "generateName": {"type": "string"}, "namespace": {"type": "string"},
    "uid": {"type": "string"}, "resourceVersion": {"type": "string"}, "selfLink": {"type": "string"},
    "generation": {"type": "integer"}, "deletionGracePeriodSeconds": {"type": "integer"},
    "creationTimestamp": {"type": "string"}, "deletionTimestamp": {"type": "string"},
    "labels": {"type": "object", "additionalProperties": {"type": "string"}},
    "annotations": {"type": "object", "additionalProperties": {"type": "string"}},
    "finalizers": {"type": "array", "items": {"type": "string"}},
    "ownerReferences": {"type": "array"}, "managedFields": {"type": "array"}
  })");
  return fields;
}

std::string at(const std::string& path, std::string_view key) {
  return path.empty() ? std::string(key) : fmt::format("{}.{}", path, key);
}

std::string_view type_name(const json& value) {
  if (value.is_object()) return "object";
  if (value.is_array()) return "array";
  if (value.is_string()) return "string";
  if (value.is_boolean()) return "boolean";
  if (value.is_number_integer()) return "integer";
  if (value.is_number()) return "number";
  return "null";
}

bool continues_character(char c) {
  return (c & 0xC0) == 0x80;  // in UTF-8
}

std::string shown(const json& value) {
  const std::string text = value.dump();
  if (text.size() <= 60) return text;
  size_t end = 57;
  while (continues_character(text[end])) --end;
  return text.substr(0, end) + "...";
}

// ---- loading: refuse what check() would not enforce ----

Status load_rule(const json& rule, const std::string& path, Schema::Compiled& compiled) {
  for (const auto& [keyword, value] : rule.items()) {
    if (std::ranges::find(kRuleKeywords, keyword) == kRuleKeywords.end()) {
      return fail(fmt::format("schema of {}: keyword '{}' of a rule is not understood", path, keyword));
    }
  }
  const std::string text = rule.value("rule", "");
  auto check = rule_check(text);
  if (!check) return fail(fmt::format("schema of {}: rule '{}' is not understood", path, text));
  compiled.rules.emplace(text, std::move(*check));
  if (!rule.contains("message")) return fail(fmt::format("schema of {}: rule '{}' has no message", path, text));
  return {};
}

Status load(const json& schema, const std::string& path, Schema::Compiled& compiled) {
  if (!schema.is_object()) return fail(fmt::format("schema of {}: must be an object", path));
  for (const auto& [keyword, value] : schema.items()) {
    if (std::ranges::find(kKeywords, keyword) == kKeywords.end()) {
      return fail(fmt::format("schema of {}: keyword '{}' is not understood", path, keyword));
    }
  }
  for (const json& rule : schema.value("x-kubernetes-validations", json::array())) {
    if (auto ok = load_rule(rule, path, compiled); !ok) return ok;
  }
  if (schema.contains("pattern")) {
    const auto& pattern = schema["pattern"].get_ref<const std::string&>();
    auto matches = matcher(pattern);
    if (!matches) return fail(fmt::format("schema of {}: pattern {} is not understood", path, pattern));
    compiled.patterns.emplace(pattern, std::move(*matches));
  }
  if (schema.contains("properties")) {
    for (const auto& [name, part] : schema["properties"].items()) {
      if (auto ok = load(part, at(path, name), compiled); !ok) return ok;
    }
  }
  for (const char* keyword : {"additionalProperties", "items"}) {
    if (!schema.contains(keyword)) continue;
    if (auto ok = load(schema[keyword], at(path, keyword), compiled); !ok) return ok;
  }
  return {};
}

// ---- defaults ----

// A field without a value is one that is not given, as on Kubernetes. There that also drops entries of a map; here a
// directive without a value is an error.
void fill_defaults(const json& schema, json& value) {
  if (value.is_array() && schema.contains("items")) {
    for (json& item : value) fill_defaults(schema["items"], item);
  }
  if (!value.is_object() || !schema.contains("properties")) return;
  for (const auto& [name, part] : schema["properties"].items()) {
    if (value.contains(name) && value[name].is_null()) value.erase(name);
    if (part.contains("default") && !value.contains(name)) value[name] = part["default"];
    if (value.contains(name)) fill_defaults(part, value[name]);
  }
}

// ---- checks ----

Status check_type(const json& schema, const json& value, const std::string& path) {
  if (schema.value("x-kubernetes-int-or-string", false)) {
    if (value.is_number_integer() || value.is_string()) return {};
    const char* hint = value.is_boolean() ? " (quote yes and no)" : value.is_number() ? " (quote it)" : "";
    return fail(
        fmt::format("{}: must be a string or an integer, is {} {}{}", path, type_name(value), shown(value), hint));
  }
  if (!schema.contains("type")) return {};
  const std::string want = schema["type"];
  const std::string_view got = type_name(value);
  if (got == want || (want == "number" && got == "integer")) return {};
  return fail(
      fmt::format("{}: must be of type {}, is {} {}", path.empty() ? "resource" : path, want, got, shown(value)));
}

Status check_number(const json& schema, const json& value, const std::string& path) {
  if (!value.is_number()) return {};
  if (schema.contains("minimum") && value < schema["minimum"]) {
    return fail(fmt::format("{}: must be at least {}, is {}", path, schema["minimum"].dump(), value.dump()));
  }
  if (schema.contains("maximum") && value > schema["maximum"]) {
    return fail(fmt::format("{}: must be at most {}, is {}", path, schema["maximum"].dump(), value.dump()));
  }
  if (schema.value("format", "") == "int32" && value.is_number_integer()) {
    const auto number = value.get<int64_t>();
    if (number < std::numeric_limits<int32_t>::min() || number > std::numeric_limits<int32_t>::max()) {
      return fail(fmt::format("{}: must fit in 32 bits, is {}", path, number));
    }
  }
  return {};
}

Status check_length(const json& schema, const json& value, const std::string& path) {
  if (!value.is_string()) return {};
  const auto& text = value.get_ref<const std::string&>();
  const size_t size = text.size() - std::ranges::count_if(text, continues_character);
  if (size < schema.value("minLength", size_t{0})) {
    return fail(fmt::format("{}: must have at least {} characters", path, schema["minLength"].dump()));
  }
  if (size > schema.value("maxLength", kNoLimit)) {
    return fail(fmt::format("{}: must have at most {} characters, has {}", path, schema["maxLength"].dump(), size));
  }
  return {};
}

Status check_enum(const json& schema, const json& value, const std::string& path) {
  if (!schema.contains("enum")) return {};
  std::string known;
  for (const json& allowed : schema["enum"]) {
    if (allowed == value) return {};
    known += (known.empty() ? "" : ", ") + (allowed.is_string() ? allowed.get<std::string>() : allowed.dump());
  }
  return fail(fmt::format("{}: {} is not known, want one of: {}", path, shown(value), known));
}

// The schema of one property of an object, or nothing when the field is unknown.
const json* property_schema(const json& schema, const std::string& name) {
  static const json kAnything = json::object({{"x-kubernetes-preserve-unknown-fields", true}});
  if (const auto it = schema.find("properties"); it != schema.end() && it->contains(name)) return &it->at(name);
  if (const auto it = schema.find("additionalProperties"); it != schema.end()) return &*it;
  if (schema.value("x-kubernetes-preserve-unknown-fields", false)) return &kAnything;
  return nullptr;
}

// The fields that tell the entries of a list apart; none: they may be equal.
json entry_name(const json& schema, const json& entry) {
  json name = json::array();
  for (const json& key : schema.value("x-kubernetes-list-map-keys", json::array())) {
    name.push_back(entry.value(key.get_ref<const std::string&>(), json()));
  }
  return name;
}

Status check_unique(const json& schema, const json& value, const std::string& path) {
  const std::string type = schema.value("x-kubernetes-list-type", "atomic");
  if (type == "atomic") return {};
  std::set<json> seen;
  for (size_t i = 0; i < value.size(); ++i) {
    const json name = type == "map" ? entry_name(schema, value[i]) : value[i];
    if (!seen.insert(name).second) return fail(fmt::format("{}[{}]: {} is there twice", path, i, shown(name)));
  }
  return {};
}

// The checks that need what was compiled, and those that go into the parts of a value.
class Judge {
 public:
  explicit Judge(const Schema::Compiled& compiled) : compiled_(compiled) {}

  Status check(const json& schema, const json& value, const std::string& path) const {
    for (const auto rule : {check_type, check_enum, check_number, check_length}) {
      if (auto ok = rule(schema, value, path); !ok) return ok;
    }
    if (auto ok = check_pattern(schema, value, path); !ok) return ok;
    if (value.is_object()) {
      if (auto ok = check_object(schema, value, path); !ok) return ok;
    }
    if (value.is_array()) {
      if (auto ok = check_list(schema, value, path); !ok) return ok;
    }
    return check_rules(schema, value, path);
  }

 private:
  Status check_pattern(const json& schema, const json& value, const std::string& path) const {
    if (!value.is_string() || !schema.contains("pattern")) return {};
    const auto& pattern = schema["pattern"].get_ref<const std::string&>();
    if (compiled_.patterns.at(pattern)(value.get_ref<const std::string&>())) return {};
    return fail(fmt::format("{}: {} does not match {}{}", path, shown(value), pattern, advice_on(pattern)));
  }

  // The patterns of the fields that people write, in words.
  static std::string_view advice_on(std::string_view pattern) {
    if (pattern.contains("|Gi|")) return ": write a size such as 512Mi, 5Gi or 5G";
    if (pattern.ends_with("m?$")) return ": write cores, such as 2 or 500m";
    if (pattern.starts_with("^[a-z](")) return ": use lower-case letters, digits and '-', and begin with a letter";
    if (pattern.starts_with("^[0-9]+\\.")) return ": write three numbers, such as 1.2.3";
    if (pattern.starts_with("^[0-9a-f:.]")) return ": write an IP address, such as 127.0.0.1";
    return "";
  }

  static std::string meant_field(const json& schema, std::string_view name) {
    if (!schema.contains("properties")) return "";
    std::vector<std::string_view> names;
    for (const auto& [known, part] : schema["properties"].get_ref<const json::object_t&>()) names.push_back(known);
    return did_you_mean(name, names);
  }

  Status check_object(const json& schema, const json& value, const std::string& path) const {
    // First, since a field that seems to be missing may be misspelt.
    for (const auto& [name, part] : value.items()) {
      if (property_schema(schema, name) != nullptr) continue;
      return fail(fmt::format("{}: unknown field{}", at(path, name), meant_field(schema, name)));
    }
    for (const json& name : schema.value("required", json::array())) {
      const auto& key = name.get_ref<const std::string&>();
      if (!value.contains(key)) return fail(fmt::format("{}: is required", at(path, key)));
    }
    if (value.size() > schema.value("maxProperties", kNoLimit)) {
      return fail(fmt::format("{}: must have at most {} entries", path, schema["maxProperties"].dump()));
    }
    for (const auto& [name, part] : value.items()) {
      if (auto ok = check(*property_schema(schema, name), part, at(path, name)); !ok) return ok;
    }
    return {};
  }

  Status check_list(const json& schema, const json& value, const std::string& path) const {
    const size_t size = value.size();
    if (size < schema.value("minItems", size_t{0})) {
      return fail(fmt::format("{}: must have at least {} entries", path, schema["minItems"].dump()));
    }
    if (size > schema.value("maxItems", kNoLimit)) {
      return fail(fmt::format("{}: must have at most {} entries, has {}", path, schema["maxItems"].dump(), size));
    }
    for (size_t i = 0; schema.contains("items") && i < size; ++i) {
      if (auto ok = check(schema["items"], value[i], fmt::format("{}[{}]", path, i)); !ok) return ok;
    }
    return check_unique(schema, value, path);
  }

  Status check_rules(const json& schema, const json& value, const std::string& path) const {
    for (const json& rule : schema.value("x-kubernetes-validations", json::array())) {
      const auto entry = compiled_.rules.at(rule["rule"])(value);
      if (!entry) continue;
      const std::string where = entry->empty() ? path + rule.value("fieldPath", "") : at(path, *entry);
      return fail(fmt::format("{}: {}", where, rule["message"].get_ref<const std::string&>()));
    }
    return {};
  }

  const Schema::Compiled& compiled_;
};

}  // namespace

Result<Schema> Schema::from_crd(std::string_view yaml) {
  auto crd = json_of_yaml(yaml);
  if (!crd) return fail("CRD: " + crd.error().text);
  const json::json_pointer where("/spec/versions/0/schema/openAPIV3Schema");
  if (!crd->contains(where)) return fail("CRD: no " + where.to_string());
  json root = (*crd)[where];
  Compiled compiled;
  if (auto ok = load(root, "resource", compiled); !ok) return std::unexpected(ok.error());
  if (const json::json_pointer metadata("/properties/metadata/properties"); root.contains(metadata)) {
    for (const auto& [name, part] : object_meta().items()) root[metadata].emplace(name, part);
  }
  return Schema(std::move(root), std::move(compiled));
}

Result<json> Schema::admit(json resource) const {
  fill_defaults(root_, resource);
  if (auto ok = Judge(compiled_).check(root_, resource, ""); !ok) return std::unexpected(ok.error());
  return resource;
}

}  // namespace guccho::ops
