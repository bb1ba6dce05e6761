// The node applies a setting by an ordinary command to itself.
#include "node/runtime/router/fanout/settings_copier.h"

#include <algorithm>
#include <ranges>

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/config/directives.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/router/fanout/procedures.h"

namespace guccho::runtime {
namespace {

bool knows_shared_settings(const cluster::NodeView& node) {
  const bus::Release& release = node.version.release;
  return node.version.is_guccho() && (release.major > 0 || release.minor >= 5);
}

std::string request_for_user(std::string_view user, std::string_view rules) {
  if (rules.empty()) return encode({"ACL", "DELUSER", user});
  std::vector<std::string_view> words = {"ACL", "SETUSER", user, "reset"};
  for (const auto word : std::views::split(rules, ' ')) words.emplace_back(word.begin(), word.end());
  return encode(words);
}

// Empty: the node keeps what it has. A directive that its own configuration sets stays, as after one server's restart.
std::string request_to_apply(const SharedSetting& setting, const std::optional<SharedSetting>& known,
                             const config::Config& config) {
  static const config::Config defaults;
  if (setting.is_ruled_by_resource(config)) return {};
  if (const auto user = setting.user()) return request_for_user(*user, setting.value);
  const config::Directive* directive = config::find_directive(setting.name);
  if (directive == nullptr || !procedures::is_copied_to_new_nodes(*directive)) return {};
  const std::string present = directive->print(*directive, config);
  const bool is_own = present != directive->print(*directive, defaults) && (!known || present != known->value);
  return is_own || present == setting.value ? "" : encode({"CONFIG", "SET", setting.name, setting.value});
}

}  // namespace

Steps share_settings(Job& job, std::span<const Call> calls, std::vector<SharedSetting> settings) {
  if (settings.empty() || std::ranges::none_of(calls, &Call::ok)) co_return;
  job.worker.node().shared_settings.add_newest(settings, wall_now());
  const std::vector<std::string> texts = words_of(settings);
  std::vector<std::string_view> words = {"CLUSTER", "ROUTER", "SETTINGS"};
  words.insert(words.end(), texts.begin(), texts.end());
  std::vector<Call> notices;
  for (const Call& call : calls) {
    const cluster::NodeView* node = job.view().find(call.node);
    if (call.ok() && node != nullptr && node != &job.view().self() && knows_shared_settings(*node))
      notices.push_back({.message = {.request = encode(words)}, .purpose = Purpose::kQuestions, .node = call.node});
  }
  co_await job.at_nodes(notices, procedures::kNodePatience);
}

Steps SettingsCopier::copy(Job& job, NodeId source) {
  constexpr Millis kPauseAfterFailure{1000};
  Call question{.message = {.request = encode({"CLUSTER", "ROUTER", "SETTINGS"})},
                .purpose = Purpose::kQuestions,
                .alone = true,
                .node = source};
  co_await job.at_node(question, procedures::kNodePatience);
  if (question.lease) std::exchange(question.lease, nullptr)->spoil();  // nobody needs it again
  if (question.state == Call::State::kDone) {
    asked_.insert(source);
  } else {
    not_before_ = job.upstreams.now() + kPauseAfterFailure;
  }
  SharedSettings& own = job.worker.node().shared_settings;
  for (const SharedSetting& setting : settings_in(decode(question.ok() ? std::string_view(question.reply) : ""))) {
    Call change{.message = {.request = request_to_apply(setting, own.find(setting.name), job.worker.config())},
                .purpose = Purpose::kQuestions,
                .node = job.view().self().id};
    if (!own.merge(setting) || change.message.request.empty()) continue;
    co_await job.at_node(change, std::nullopt);
    log::notice("Taking {:?} from node {}, since a client has set it for the cluster: {}", setting.name, source.view(),
                change.ok() ? "OK" : resp::text_of(change.reply));
  }
  runs_ = false;
}

// A shard that has slots has been in the cluster for some time.
void SettingsCopier::step(const cluster::View& view, Instant now) {
  if (asked_.size() >= kSources || runs_ || now < not_before_) return;
  std::vector<NodeId> sources;
  for (const cluster::NodeView& node : std::span(view.nodes).subspan(1)) {
    const cluster::NodeView& primary = node.primary != cluster::kNoNode ? view.nodes[node.primary] : node;
    if (primary.slot_count != 0 && is_reachable(node) && knows_shared_settings(node) && !asked_.contains(node.id))
      sources.push_back(node.id);
  }
  if (sources.empty()) return;
  runs_ = true;
  const NodeId source = sources[jobs_.random().below(sources.size())];
  jobs_.start([this, source](Job& job) { return copy(job, source); }, nullptr, 0);
}

}  // namespace guccho::runtime
