// The configuration in force: CONFIG GET, SET and REWRITE, and the certificates.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "node/commands/host.h"
#include "node/config/config.h"
#include "node/config/live_settings.h"
#include "node/net/tls.h"

namespace guccho::runtime {

class Node;
class NodeState;

class Settings final : public commands::ConfigHost {
 public:
  Settings(Node& node, NodeState& state) : node_(node), state_(state) {}

  Status config_set(std::span<const std::pair<std::string, std::string>> pairs) override;
  Status config_rewrite() override;
  std::vector<std::pair<std::string, std::string>> config_get(std::span<const std::string_view> patterns) override;
  Status check_setting(const commands::Context& context) override;
  void share_setting(const commands::Context& context) override;
  Status renew_bus_secret() override;
  // These two are config_set() for a setting that the table of shared settings has already.
  Status change(std::span<const std::pair<std::string, std::string>> pairs);
  Status change_before_start(std::span<const std::pair<std::string, std::string>> pairs);
  // Reads the files of the tls-* directives.
  Status reload_tls();
  // Inside the exclusive section: all of them or none. With `only_check` nothing changes.
  Status take_live_settings(const config::LiveSettings& settings, bool only_check);

 private:
  Status check_change(const config::Config& old, const config::Config& fresh) const;
  void close_plain_clients();
  void publish(const std::shared_ptr<const config::Config>& config);
  void put_in_force(const std::shared_ptr<const config::Config>& config,
                    const std::shared_ptr<const net::TlsContexts>& contexts);
  // The configuration as CONFIG GET and CONFIG REWRITE show it.
  config::Config shown_config() const;

  Node& node_;
  NodeState& state_;
};

}  // namespace guccho::runtime
