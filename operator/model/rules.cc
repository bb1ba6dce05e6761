// The table of CEL rules.
#include "operator/model/rules.h"

#include <re2/re2.h>

#include <algorithm>
#include <array>
#include <memory>

namespace guccho::ops {
namespace {

using nlohmann::json;

re2::StringPiece piece(std::string_view text) {
  return {text.data(), text.size()};
}

struct KnownRule {
  std::string_view text;
  bool (*holds)(const json& self);
};

constexpr std::array<KnownRule, 14> kKnownRules = {{
    {"self.primaries * (1 + self.replicasPerPrimary) <= 1000",
     [](const json& self) {
       return self.at("primaries").get<int64_t>() * (1 + self.at("replicasPerPrimary").get<int64_t>()) <= 1000;
     }},
    {"!has(self.hibernate) || !self.hibernate || !has(self.persistence.mode) || self.persistence.mode != 'none'",
     [](const json& self) {
       return !self.value("hibernate", false) || self.at("persistence").value("mode", "") != "none";
     }},
    {"!has(self.linearizableReads) || !self.linearizableReads || !has(self.acknowledge) || "
     "self.acknowledge != 'primary'",
     [](const json& self) {
       return !self.value("linearizableReads", false) || self.value("acknowledge", "auto") != "primary";
     }},
    {"!(has(self.secretName) && has(self.passwordFile))",
     [](const json& self) { return !(self.contains("secretName") && self.contains("passwordFile")); }},
    {"!(has(self.passwordSecret) && has(self.passwordFile))",
     [](const json& self) { return !(self.contains("passwordSecret") && self.contains("passwordFile")); }},
    {"!has(self.tls) || !has(self.nodeTLS) || self.nodeTLS == 'All' || self.tls.plaintext == 'Allow'",
     [](const json& self) {
       return !self.contains("tls") || self.value("nodeTLS", "All") == "All" ||
              self.at("tls").at("plaintext") == "Allow";
     }},
    {"has(self.certFile) == has(self.keyFile)",
     [](const json& self) { return self.contains("certFile") == self.contains("keyFile"); }},
    {"self.clientCertificates == 'None' || has(self.secretName) || has(self.caSecretName) || has(self.caFile)",
     [](const json& self) {
       return self.at("clientCertificates") == "None" || self.contains("secretName") || self.contains("caSecretName") ||
              self.contains("caFile");
     }},
    {"self.name != 'nodes'", [](const json& self) { return self.at("name") != "nodes"; }},
    {"self.type == 'LoadBalancer' || !has(self.allowFrom)",
     [](const json& self) { return self.at("type") == "LoadBalancer" || !self.contains("allowFrom"); }},
    {"self.type == 'LoadBalancer' || !has(self.loadBalancerClass)",
     [](const json& self) { return self.at("type") == "LoadBalancer" || !self.contains("loadBalancerClass"); }},
    {"self.target == 'Router' || !has(self.nodePort)",
     [](const json& self) { return self.at("target") == "Router" || !self.contains("nodePort"); }},
    {"has(self.s3) != has(self.volume)",
     [](const json& self) { return self.contains("s3") != self.contains("volume"); }},
    {"!has(self.kmsKeyID) || (has(self.serverSideEncryption) && self.serverSideEncryption == 'aws:kms')",
     [](const json& self) {
       return !self.contains("kmsKeyID") || self.value("serverSideEncryption", "") == "aws:kms";
     }},
}};

// A rule about the names of a map's entries.
std::optional<RuleCheck> key_check(std::string_view rule) {
  static const RE2 form(R"(self\.all\(k, (!?)k\.matches\('([^'\\]*)'\)\))");
  std::string negation;
  std::string expression;
  if (!RE2::FullMatch(piece(rule), form, &negation, &expression)) return std::nullopt;
  const auto matches = matcher(expression);
  if (!matches) return std::nullopt;
  return [matches = *matches, wanted = negation.empty()](const json& self) -> std::optional<std::string> {
    for (const auto& [key, unused] : self.items()) {
      if (matches(key) != wanted) return key;
    }
    return std::nullopt;
  };
}

// A rule about the form of a string. Unlike a pattern, it has a message.
std::optional<RuleCheck> text_check(std::string_view rule) {
  static const RE2 form(R"(self\.matches\('([^'\\]*)'\))");
  std::string expression;
  if (!RE2::FullMatch(piece(rule), form, &expression)) return std::nullopt;
  const auto matches = matcher(expression);
  if (!matches) return std::nullopt;
  return [matches = *matches](const json& self) -> std::optional<std::string> {
    if (matches(self.get_ref<const std::string&>())) return std::nullopt;
    return std::string();
  };
}

}  // namespace

std::optional<RuleCheck> rule_check(std::string_view rule) {
  const auto known = std::ranges::find(kKnownRules, rule, &KnownRule::text);
  if (known == kKnownRules.end()) return rule.starts_with("self.all(") ? key_check(rule) : text_check(rule);
  return [holds = known->holds](const json& self) -> std::optional<std::string> {
    if (holds(self)) return std::nullopt;
    return std::string();
  };
}

std::optional<Matcher> matcher(std::string_view expression) {
  const auto regex = std::make_shared<const RE2>(piece(expression), RE2::Quiet);
  if (!regex->ok()) return std::nullopt;
  return [regex](std::string_view text) { return RE2::PartialMatch(piece(text), *regex); };
}

}  // namespace guccho::ops
