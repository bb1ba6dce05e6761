// The text of live settings, and their directives over a configuration.
#include "node/config/live_settings.h"

#include <gmock/gmock.h>

#include "node/config/directives.h"

namespace guccho::config {
namespace {

using testing::HasSubstr;

TEST(LiveSettings, ComeBackFromTheirText) {
  const LiveSettings all{
      .directives = {{"notify-keyspace-events", ""}, {"client-output-buffer-limit", "normal 1mb 0 0"}},
      .users = {{"default", {}}, {"cart", {"~a\"b +get", {"h1", "h2"}}}},
      .open = true,
      .node_passwords = {"new", "old one"},
      .logs_in_as_node = true,
      .nodes = {"line\nline\n", "key\r\n", {"one\n", "two\n"}},
      .bus = BusTls::kDialled,
      .links_tls = true,
      .clients = {"certificate", "key", {}},
      .client_certificates = TlsAuthClients::kOptional,
      .refuses_plaintext = true,
      .listeners = {{"public", {6381, true}}, {"direct", {6382, false}}},
      .addresses = {{6382, {{"shop-0-0", {"2001:db8::1", 30001}}}}}};
  for (const LiveSettings& settings : {all, LiveSettings()}) {
    const auto parsed = parse_live_settings(print_live_settings(settings));
    ASSERT_TRUE(parsed) << parsed.error().text;
    EXPECT_TRUE(*parsed == settings);
  }
  EXPECT_NE(digest_of(all), digest_of({}));
}

TEST(LiveSettings, AnErrorNamesTheLineAndNoSecret) {
  const auto error_of = [](const std::string& lines) {
    return parse_live_settings("guccho-live-settings 1\n" + lines).error().text;
  };
  EXPECT_EQ(error_of("open\nnode-passwort secret\n"), "line 3 is not understood by this version");
  EXPECT_THAT(error_of("listener public 65536 router\n"), HasSubstr("line 2"));
  EXPECT_THAT(error_of("bus-tls required\n"), HasSubstr("need nodes-tls"));
  EXPECT_THAT(error_of("logs-in-as-node\n"), HasSubstr("needs node-passwords"));
  EXPECT_THAT(error_of("user default"), HasSubstr("line feed"));
  EXPECT_FALSE(parse_live_settings(""));
}

TEST(LiveSettings, ADirectiveThatGoesHasItsValueOfTheStartAgain) {
  const Config base{.maxmemory = 1000};
  Config running =
      with_live_settings(base, {.directives = {{"maxmemory", "1gb"}, {"hz", "20"}, {"timeout", "5"}}}).value();
  EXPECT_EQ(running.maxmemory, uint64_t{1} << 30);
  running.hz = 99;  // by CONFIG SET
  const Config changed =
      with_changed_settings(base, running, {.directives = {{"hz", "20"}, {"timeout", "\"7\""}}}).value();
  EXPECT_EQ(changed.maxmemory, 1000U);
  EXPECT_EQ(changed.hz, 99U);
  EXPECT_EQ(changed.timeout, Seconds(7));
}

TEST(LiveSettings, EveryLiveDirectiveCanGoBackToItsDefault) {
  for (const Directive& directive : directives()) {
    if (!is_live_directive(directive.name)) continue;
    Config running;
    running.live = std::make_shared<LiveSettings>(LiveSettings{.directives = {{std::string(directive.name), "any"}}});
    const auto changed = with_changed_settings({}, running, {});
    ASSERT_TRUE(changed) << changed.error().text;
    EXPECT_EQ(directive.print(directive, *changed), directive.print(directive, Config())) << directive.name;
  }
}

TEST(LiveSettings, AWrongDirectiveIsNamed) {
  const auto error_of = [](const char* name, const char* value) {
    return with_live_settings({}, {.directives = {{name, value}}}).error().text;
  };
  EXPECT_THAT(error_of("maxmemory", "5Gi"), testing::AllOf(testing::StartsWith("maxmemory: "), HasSubstr("5gb")));
  EXPECT_THAT(error_of("maxmemory", "5 gb"), HasSubstr("wrong number"));
  EXPECT_EQ(error_of("io-threads", "2"), "io-threads: a running node cannot change it");
}

}  // namespace
}  // namespace guccho::config
