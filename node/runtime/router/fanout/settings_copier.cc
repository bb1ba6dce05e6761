// Both directions use CLUSTER ROUTER SETTINGS.
#include "node/runtime/router/fanout/settings_copier.h"

#include "node/runtime/router/fanout/procedures.h"
#include "node/runtime/state/setting_rules.h"

namespace guccho::runtime {
namespace {

bool runs_last_release(const cluster::NodeView* node) {
  return node != nullptr && node->is_guccho() && !node->version.shares_settings();
}

}  // namespace

Steps tell_last_release(Job& job, std::span<const Call> calls, std::span<const std::string> settings) {
  std::vector<std::string> texts;
  job.worker.node().shared_settings.read([&](const settings::Table& table) {
    for (const std::string& name : settings) {
      if (const settings::Setting* setting = table.find(name)) append_words(texts, *setting);
    }
  });
  std::vector<std::string_view> words = {"CLUSTER", "ROUTER", "SETTINGS"};
  words.insert(words.end(), texts.begin(), texts.end());
  std::vector<Call> notices;
  for (const Call& call : calls) {
    if (!texts.empty() && call.ok() && runs_last_release(job.view().find(call.node)))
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
  const std::vector<std::string_view> words = decode(question.ok() ? std::string_view(question.reply) : "");
  job.worker.node().shared_settings.change([&](settings::Table& table) { merge_words(table, words); });
  runs_ = false;
}

// A shard that has slots has been in the cluster for some time.
void SettingsCopier::step(const cluster::View& view, Instant now) {
  if (asked_.size() >= kSources || runs_ || now < not_before_) return;
  std::vector<NodeId> sources;
  for (const cluster::NodeView& node : std::span(view.nodes).subspan(1)) {
    const cluster::NodeView& primary = node.primary != cluster::kNoNode ? view.nodes[node.primary] : node;
    if (primary.slot_count != 0 && is_reachable(node) && runs_last_release(&node) && !asked_.contains(node.id))
      sources.push_back(node.id);
  }
  if (sources.empty()) return;
  runs_ = true;
  const NodeId source = sources[jobs_.random().below(sources.size())];
  jobs_.start([this, source](Job& job) { return copy(job, source); }, nullptr, 0);
}

}  // namespace guccho::runtime
