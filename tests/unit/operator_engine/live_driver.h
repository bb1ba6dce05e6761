// A cluster with live settings on the fake world. After every act it checks that nobody is locked out.
#pragma once

#include <gmock/gmock.h>

#include <algorithm>

#include "node/acl/password.h"
#include "tests/unit/operator_engine/driver.h"

namespace guccho::ops {

class LiveDriver : public Driver {
 public:
  static constexpr int kGraceSeconds = 60;

  explicit LiveDriver(const std::function<void(RedisClusterSpec&)>& change = {}) : Driver(live_cluster(change)) {
    world.sources.users.emplace();
    world.after_act = [this] { check(); };
  }

  void change(const std::function<void(RedisCluster&)>& edit) {
    RedisCluster cluster = world.resource();
    edit(cluster);
    ++cluster.generation;
    world.put_resource(cluster);
  }
  void give_password(const std::string& password) {
    world.sources.password = {.kind = PasswordSource::Kind::kGiven, .given = {password}};
  }
  void add_user(const std::string& name, const std::string& rules) {
    world.sources.users->push_back(
        {.user = {.name = name, .rules = rules}, .password = {.kind = PasswordSource::Kind::kGenerated}});
  }
  // Through as many grace times as the longest rotation has.
  [[nodiscard]] bool finish() {
    for (int i = 0; i < 3; ++i) {
      if (!settle()) return false;
      rounds(3);
      world.skip(std::chrono::seconds(kGraceSeconds));
    }
    return settle();
  }

  std::vector<config::LiveSettings> of_nodes() {
    std::vector<config::LiveSettings> out;
    for (const SimNode* node : world.nodes().all()) out.push_back(node->live);
    return out;
  }
  static bool accepts(const config::LiveSettings& node, const std::string& user, const std::string& password) {
    if (password.empty()) return node.open;
    return node.users.contains(user) &&
           std::ranges::count(node.users.at(user).hashes, acl::hash_password(password)) != 0;
  }
  size_t nodes_that_accept(const std::string& password, const std::string& user = kDefaultLogin) {
    return static_cast<size_t>(
        std::ranges::count_if(of_nodes(), [&](const auto& node) { return accepts(node, user, password); }));
  }
  std::string shown_password(const std::string& user = kDefaultLogin) const {
    return *world.shown->logins.at(user).published;
  }
  std::string message_of(const std::string& type) const {
    const Condition* found = status().condition(type);
    return found != nullptr && found->status == ConditionStatus::kTrue ? found->reason + ": " + found->message : "";
  }
  long count(const std::string& act) const {
    return std::ranges::count_if(world.journal(), [&](const std::string& line) { return line.starts_with(act); });
  }

 private:
  static RedisCluster live_cluster(const std::function<void(RedisClusterSpec&)>& change) {
    RedisCluster cluster = cluster_of(1, 2);
    cluster.spec.rotation_grace_seconds = kGraceSeconds;
    if (change) change(cluster.spec);
    return cluster;
  }

  bool trusts(const std::vector<std::string>& authorities, const std::string& certificate) {
    return std::ranges::any_of(authorities, [&](const std::string& authority) {
      const auto [known, is_new] = signatures_.try_emplace(certificate + authority);
      if (is_new) known->second = is_signed_by(certificate, authority);
      return known->second;
    });
  }

  void check_link(const config::LiveSettings& from, const config::LiveSettings& to) {
    EXPECT_TRUE(trusts(to.nodes.authorities, from.nodes.certificate));
    EXPECT_FALSE(from.bus == config::BusTls::kAccepted && to.bus == config::BusTls::kRequired);
    EXPECT_FALSE(!from.links_tls && to.refuses_plaintext);
    if (from.logs_in_as_node) {
      EXPECT_THAT(to.node_passwords, testing::Contains(from.node_passwords.at(0)));
    } else {
      const std::string& password = from.directives.at("masterauth");
      EXPECT_TRUE(accepts(to, kDefaultLogin, password == "\"\"" ? "" : password));
    }
  }

  void check_application(const SettingsRecord& shown, const config::LiveSettings& node) {
    for (const auto& [user, login] : shown.logins) {
      const bool is_deleted = world.stored && !world.stored->live.users.contains(user);
      EXPECT_TRUE(!login.published || is_deleted || accepts(node, user, *login.published)) << user;
    }
    EXPECT_TRUE(shown.publishes_tls ? trusts(shown.published_authorities, node.clients.certificate)
                                    : !node.refuses_plaintext);
  }

  void check() {
    SCOPED_TRACE(world.journal().back());
    const std::vector<config::LiveSettings> nodes = of_nodes();
    for (const config::LiveSettings& node : nodes) {
      for (const config::LiveSettings& other : nodes) check_link(node, other);
      if (world.shown) check_application(*world.shown, node);
    }
  }

  std::map<std::string, bool> signatures_;
};

}  // namespace guccho::ops
