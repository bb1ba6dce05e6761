// The command lines of guccho and guccho-operator.
#include "operator/app/options.h"

#include <gmock/gmock.h>

#include <vector>

#include "node/base/version.h"

namespace guccho::ops::app {
namespace {

using testing::HasSubstr;

Command parse(std::vector<const char*> arguments, const char* program = "/usr/bin/guccho") {
  arguments.insert(arguments.begin(), program);
  return parse_guccho(static_cast<int>(arguments.size()), arguments.data());
}

TEST(Guccho, CommandsAndTheirOptions) {
  const auto up = std::get<Up>(parse({"up", "-f", "a.yaml", "--state", "/s"}));
  EXPECT_EQ(up.file, "a.yaml");
  EXPECT_EQ(up.where.state, "/s");
  EXPECT_TRUE(std::get<StatusCommand>(parse({"status", "--json", "--name", "n"})).json);
  EXPECT_EQ(std::get<PlanCommand>(parse({"plan", "--file=x"})).file, "x");
  const auto scale = std::get<Scale>(parse({"scale", "--replicas-per-primary", "0"}));
  EXPECT_EQ(scale.replicas_per_primary, 0);
  EXPECT_EQ(scale.primaries, std::nullopt);
  EXPECT_EQ(std::get<Scale>(parse({"scale", "--primaries", "5"})).primaries, 5);
  EXPECT_EQ(std::get<Rebalance>(parse({"rebalance", "--name", "n"})).where.name, "n");
  const auto kill = std::get<Kill>(parse({"kill", "0-1"}));
  EXPECT_EQ(kill.node, "0-1");
  EXPECT_EQ(kill.signal, "KILL");
  EXPECT_EQ(std::get<Kill>(parse({"kill", "0-1", "--signal", "STOP"})).signal, "STOP");
  const auto down = std::get<Down>(parse({"down", "--purge", "-y"}));
  EXPECT_TRUE(down.purge && down.yes);
  EXPECT_TRUE(std::holds_alternative<List>(parse({"list"})));
}

TEST(Guccho, WrongUsageIsOneLineAndTwo) {
  const std::vector<std::vector<const char*>> wrong = {{},
                                                       {"fly"},
                                                       {"up", "--no-such"},
                                                       {"scale"},
                                                       {"kill"},
                                                       {"scale", "--replicas-per-primary", "x"},
                                                       {"up", "--state", "/s", "--name", "n"}};
  for (const auto& arguments : wrong) {
    const auto print = std::get<Print>(parse(arguments));
    EXPECT_EQ(print.exit_status, kBadUsage) << print.text;
    EXPECT_EQ(std::ranges::count(print.text, '\n'), 1) << print.text;
    EXPECT_THAT(print.text, HasSubstr("guccho: "));
  }
}

TEST(Guccho, HelpAndVersionEverywhere) {
  for (const auto& arguments : std::vector<std::vector<const char*>>{{"--help"},
                                                                     {"up", "--help"},
                                                                     {"status", "--help"},
                                                                     {"plan", "--help"},
                                                                     {"scale", "--help"},
                                                                     {"rebalance", "--help"},
                                                                     {"kill", "--help"},
                                                                     {"down", "--help"},
                                                                     {"list", "--help"}}) {
    const auto print = std::get<Print>(parse(arguments));
    EXPECT_EQ(print.exit_status, 0);
    EXPECT_THAT(print.text, HasSubstr("Usage: guccho"));
  }
  EXPECT_EQ(std::get<Print>(parse({"--version"})).text, "guccho " + std::string(release_version()) + "\n");
}

TEST(KubectlGuccho, PassesFlagsToKubectlAndArgumentsToTheClient) {
  const auto cli = std::get<Plugin>(parse({"--context", "c", "cli", "shop", "-n", "web", "--", "-n", "3", "get", "a"}, "/usr/bin/kubectl-guccho"));
  EXPECT_EQ(cli.verb, Plugin::Verb::kCli);
  EXPECT_EQ(cli.name, "shop");
  EXPECT_THAT(cli.kubectl_flags, testing::UnorderedElementsAre("--context=c", "--namespace=web"));
  EXPECT_THAT(cli.arguments, testing::ElementsAre("-n", "3", "get", "a"));
  EXPECT_EQ(std::get<Print>(parse({"restart"}, "kubectl-guccho")).exit_status, kBadUsage);
  EXPECT_EQ(std::get<Print>(parse({"down"}, "kubectl-guccho")).exit_status, kBadUsage);
  EXPECT_EQ(std::get<Print>(parse({"--version"}, "kubectl-guccho")).text, "kubectl-guccho " + std::string(release_version()) + "\n");
}

TEST(KubectlGuccho, RestoresOnlyChosenKeys) {
  const auto restore = std::get<Plugin>(
      parse({"restore", "--match", "[a,b]", "shop", "--match", "c*", "--db", "2", "--overwrite"}, "kubectl-guccho"));
  EXPECT_EQ(restore.name, "shop");
  EXPECT_THAT(restore.job_flags, testing::ElementsAre("--match=[a,b]", "--match=c*", "--db=2", "--overwrite"));
  const auto refusal = [](const std::vector<const char*>& words) { return std::get<Print>(parse(words, "kubectl-guccho")).text; };
  EXPECT_THAT(refusal({"restore", "shop", "--at", "latest"}), HasSubstr("kubectl guccho rewind"));
  EXPECT_THAT(refusal({"restore", "shop", "--db", "0", "--at", ""}), HasSubstr("is no date"));
  EXPECT_THAT(refusal({"rewind", "shop"}), HasSubstr("--at or --id"));
  EXPECT_THAT(refusal({"rewind", "shop", "--at", "latest"}), HasSubstr("name a time"));
  EXPECT_THAT(refusal({"backup", "shop", "--prune"}), HasSubstr("--keep"));
  EXPECT_THAT(std::get<Plugin>(parse({"rewind", "shop", "--at", "1777630830"}, "kubectl-guccho")).job_flags,
              testing::ElementsAre("--at=2026-05-01T10:20:30.000Z"));
  EXPECT_THAT(refusal({"backup", "--from-cluster", "old"}), HasSubstr("--list"));
}

TEST(GucchoOperator, BackendIsCheckedByName) {
  const std::vector<const char*> wrong = {"guccho-operator", "--backend", "moon"};
  EXPECT_EQ(std::get<Print>(parse_guccho_operator(3, wrong.data())).exit_status, kBadUsage);
  const std::vector<const char*> right = {"guccho-operator", "--backend", "local", "-f", "a.yaml"};
  EXPECT_EQ(std::get<OperatorOptions>(parse_guccho_operator(5, right.data())).up.file, "a.yaml");
}

TEST(GucchoOperator, PodTemplatesAreAllowedUnlessForbidden) {
  const std::vector<const char*> words = {"guccho-operator", "--backend=kubernetes", "--allow-pod-template=false"};
  EXPECT_TRUE(std::get<InCluster>(parse_guccho_operator(2, words.data())).allow_pod_template);
  EXPECT_FALSE(std::get<InCluster>(parse_guccho_operator(3, words.data())).allow_pod_template);
}

}  // namespace
}  // namespace guccho::ops::app
