// Which nodes have the stored settings, and the calls that change that.
#include "operator/engine/settings_keeper.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <set>

#include "node/base/encoding.h"
#include "operator/model/conditions.h"
#include "operator/model/releases.h"
#include "operator/plan/wording.h"
#include "operator/settings/report.h"

namespace guccho::ops {
namespace {

// A refusal may end by itself, as when a limit of the machine is raised.
constexpr Millis kJudgementKept = std::chrono::minutes(1);
// Hundreds of new users must not delay a failover. The next round asks about the rest.
constexpr int kQuestionsOfRound = 20;

std::vector<std::string> settings_of_clients(const Observed& observed) {
  constexpr size_t kMaxNames = 100;
  constexpr size_t kMaxNameBytes = 100;
  std::set<std::string> names;
  for (const auto& [place, node] : observed.nodes) {
    for (const std::string& name : node.set_by_clients) names.insert(printable(name.substr(0, kMaxNameBytes)));
  }
  std::vector<std::string> first(names.begin(), names.end());
  first.resize(std::min(first.size(), kMaxNames));
  return first;
}

bool may_run(const Instance& instance) {
  return !std::holds_alternative<Gone>(instance.life) && !std::holds_alternative<Pending>(instance.life);
}

NodeRef ref_of(const Observed& observed, InstanceId place) {
  return {observed.world.find(place)->endpoints.admin, observed.nodes.at(place).id, observed.world.credentials};
}

std::optional<InstanceId> first_answering(const Observed& observed) {
  return observed.nodes.empty() ? std::nullopt : std::optional(observed.nodes.begin()->first);
}

// A silent node may have any settings.
std::optional<InstanceId> first_without(const Observed& observed, const std::string& digest) {
  for (const Instance& instance : observed.world.instances) {
    const auto node = observed.nodes.find(instance.id);
    if (node == observed.nodes.end() ? may_run(instance) : node->second.live_settings != digest) return instance.id;
  }
  return std::nullopt;
}

bool runs_everywhere(const World& world, const std::string& revision) {
  return world.complete &&
         std::ranges::all_of(world.instances, [&](const Instance& each) { return each.revision == revision; });
}

bool has_strangers(const Observed& observed, const RedisCluster& cluster) {
  std::set<NodeId> own;
  for (const NodeSummary& node : cluster.status.nodes) own.insert(node.id);
  for (const auto& [place, status] : observed.nodes) own.insert(status.id);
  return std::ranges::any_of(distinct_peers(observed.nodes), [&](const PeerView* peer) {
    return peer->linked && !peer->handshake && !peer->failed && !own.contains(peer->id);
  });
}

std::optional<Trouble> trouble_of_room(const Observed& observed, const RedisCluster& cluster,
                                       const SettingsRecord& stored) {
  const auto maxmemory = [](const config::LiveDirectives& directives) {
    return directives.contains("maxmemory") ? directives.at("maxmemory") : "";
  };
  if (maxmemory(cluster.spec.config) == maxmemory(stored.live.directives)) return std::nullopt;
  const std::optional<Hold> hold = lacks_room(observed, cluster);
  return hold ? std::optional(Trouble{"RolloutBlocked", hold->name, hold->message}) : std::nullopt;
}

// Returns the directives that tell a node where it runs, as far as they differ from its own.
std::map<std::string, std::string> placement_for(const RedisCluster& cluster, const World& world, InstanceId place,
                                                 const NodeStatus& status) {
  std::map<std::string, std::string> due;
  const auto want = [&](const char* name, const std::string& value, const std::string& present) {
    if (!value.empty() && value != present && !cluster.spec.config.contains(name)) due[name] = value;
  };
  const Instance& instance = *world.find(place);
  want("availability-zone", instance.zone, status.zone);
  // Local nodes share one machine. They need its name only when they are so many that they should choose voters.
  constexpr size_t kManyNodes = 32;
  if (world.has_pods || world.instances.size() > kManyNodes)
    want("cluster-announce-machine", instance.host_name, status.machine);
  return due;
}

void add_troubles(Observed& observed, const std::vector<Trouble>& troubles) {
  observed.world.troubles.insert(observed.world.troubles.end(), troubles.begin(), troubles.end());
}

// "directives, users".
std::string changed_parts(const config::LiveSettings& a, const config::LiveSettings& b) {
  std::vector<std::string_view> parts;
  if (a.directives != b.directives) parts.emplace_back("directives");
  if (a.users != b.users || a.open != b.open) parts.emplace_back("users or passwords");
  if (a.nodes != b.nodes || a.logs_in_as_node != b.logs_in_as_node) parts.emplace_back("the nodes' credentials");
  if (a.bus != b.bus || a.links_tls != b.links_tls) parts.emplace_back("TLS between nodes");
  if (a.clients != b.clients || a.client_certificates != b.client_certificates ||
      a.refuses_plaintext != b.refuses_plaintext) {
    parts.emplace_back("TLS for clients");
  }
  if (a.listeners != b.listeners || a.addresses != b.addresses) parts.emplace_back("listeners");
  return fmt::format("{}", fmt::join(parts, ", "));
}

// A node of 0.5.0 does not start with `appendfsync auto`, so the way back to that release must first remove it.
Knowledge knowledge_of_auto(const Observed& observed, const RedisCluster& cluster) {
  const auto lacks_auto = [](std::string_view version) {
    const std::optional<VersionNumbers> numbers = version_numbers(version);
    return numbers && (*numbers)[0] == 0 && (*numbers)[1] == 5;
  };
  const RedisClusterSpec& spec = cluster.spec;
  const std::string_view next = !spec.version.empty() ? spec.version
                                : spec.image.empty()  ? std::string_view(cluster.status.version)
                                                      : image_tag(spec.image);
  if ((observed.world.has_pods && lacks_auto(next)) ||
      std::ranges::any_of(observed.nodes, [&](const auto& node) { return lacks_auto(node.second.version); })) {
    return Knowledge::kSomeLack;
  }
  const auto is_silent = [&](const Instance& each) { return may_run(each) && !observed.nodes.contains(each.id); };
  return std::ranges::any_of(observed.world.instances, is_silent) ? Knowledge::kUnknown : Knowledge::kAllKnow;
}

}  // namespace

void SettingsKeeper::look(const Round& round, Observed& observed) {
  const RedisCluster& cluster = round.cluster;
  next_.reset();
  poll_.reset();
  trial_.begin_round();
  questions_left_ = kQuestionsOfRound;
  std::erase_if(judgements_, [&](const auto& known) { return round.now - known.second.at > kJudgementKept; });
  auto loaded = round.backend.stored_settings(cluster, round.term, round.call);
  stored_ = loaded ? std::move(*loaded) : std::nullopt;
  if (!loaded) {
    observed.settings = {.status = cluster.status.live,
                         .pending = "the settings cannot be read: " + printable(loaded.error().text)};
    return;
  }

  const SettingsSources sources = round.backend.settings_sources(cluster, round.call);
  poll_ = sources.poll;
  add_troubles(observed, sources.troubles);
  const Situation situation{
      .cluster = cluster,
      .sources = sources,
      .now = round.now,
      .agreed = stored_ && observed.world.complete && !first_without(observed, config::digest_of(stored_->live)),
      .has_strangers = has_strangers(observed, cluster),
      .of_auto = knowledge_of_auto(observed, cluster),
      .rolled_out = runs_everywhere(observed.world, revision_of(cluster)),
      .lacks_room = stored_ ? trouble_of_room(observed, cluster, *stored_) : std::nullopt,
      .judge = [&](const config::LiveSettings& settings) { return judge(round, observed, settings); },
      .has_served =
          [&](const config::LiveDirectives& tried) {
            return trial_.has_served(tried, stored_->live, observed, round.now);
          }};
  observed.settings.status = cluster.status.live;
  stored_ ? continue_record(round, situation, observed) : begin_record(round, situation, observed);
  if (refusal_) add_troubles(observed, {*refusal_});
  report_trial(round, observed);
}

void SettingsKeeper::report_trial(const Round& round, Observed& observed) {
  const Wording words(observed, round.cluster);
  if (const std::optional<InstanceId> canary = trial_.canary()) {
    observed.settings.pending = words.place(*canary) + " tries the new directives";
  } else if (const std::optional<InstanceId> failed = trial_.failed_node()) {
    add_troubles(observed, {{"ConfigInvalid", "CanaryFailed",
                             fmt::format("spec.config: {} did not serve with the new directives, so all nodes keep "
                                         "the present ones",
                                         words.place(*failed))}});
  }
}

Judgement SettingsKeeper::judge(const Round& round, const Observed& observed, const config::LiveSettings& settings) {
  const std::string digest = config::digest_of(settings);
  if (const auto known = judgements_.find(digest); known != judgements_.end()) return known->second.judgement;
  const std::optional<InstanceId> place = first_answering(observed);
  if (!place || questions_left_-- <= 0) return {};
  const Answer answer = round.nodes.set_live_settings(ref_of(observed, *place), config::print_live_settings(settings),
                                                      /*only_check=*/true, round.call);
  if (!answer.ok() && answer.kind != Answer::Kind::kRefused) {
    questions_left_ = 0;
    return {};
  }
  const Judgement judgement{answer.ok() ? Judgement::Kind::kTaken : Judgement::Kind::kRefused, answer.reason};
  judgements_[digest] = {judgement, round.now};
  return judgement;
}

void SettingsKeeper::begin_record(const Round& round, const Situation& situation, Observed& observed) {
  std::string& pending = observed.settings.pending;
  pending = "the first settings are not stored yet";
  if (round.cluster.spec.paused || !observed.world.complete) return;
  if (const std::optional<InstanceId> place = first_answering(observed)) {
    const Result<std::string> text = round.nodes.live_settings(ref_of(observed, *place), round.call);
    auto live = text ? config::parse_live_settings(*text) : fail(text.error().text);
    if (live) next_ = recovered_record(std::move(*live), situation);
    pending = "the stored settings are gone, and are read back from a node";
    return;
  }
  // A silent node may run with settings whose record was lost.
  if (std::ranges::any_of(observed.world.instances, may_run)) return;
  Result<FirstRecord> first = first_record(situation, situation.rolled_out);
  if (!first) {
    pending = first.error().text;
    return;
  }
  add_troubles(observed, first->troubles);
  next_ = std::move(first->record);
}

void SettingsKeeper::continue_record(const Round& round, const Situation& situation, Observed& observed) {
  SettingsProgress& progress = observed.settings;
  Result<Advanced> advanced = advance(*stored_, situation);
  if (!advanced) {
    progress.pending = advanced.error().text;
    return;
  }
  add_troubles(observed, advanced->troubles);
  if (!round.cluster.spec.paused) {
    const UserVerdicts verdicts = user_verdicts(*stored_, *advanced, situation);
    round.backend.report_users(round.cluster.key, verdicts);
    for (const auto& [name, verdict] : verdicts) {
      if (verdict.ready || verdict.reason == "Pending") continue;
      add_troubles(observed,
                   {{"UserNotReady", verdict.reason, fmt::format("RedisUser {}: {}", name, verdict.message)}});
    }
  }
  if (situation.agreed) progress.status = live_status(*stored_, situation);
  if (progress.status) progress.status->need_restart = directives_that_wait(advanced->record, round.cluster.spec);
  if (progress.status) progress.status->set_by_clients = settings_of_clients(observed);
  progress.shards_without_address = shards_without_address(*stored_, situation.sources);

  if (advanced->record != *stored_) next_ = std::move(advanced->record);
  const std::optional<InstanceId> behind = first_without(observed, config::digest_of(stored_->live));
  if (behind) {
    progress.awaits_silent_node = !observed.nodes.contains(*behind);
    progress.pending = Wording(observed, round.cluster).place(*behind) +
                       (progress.awaits_silent_node ? " does not answer, so its settings are unknown"
                                                    : " has not confirmed the newest settings");
  } else if (next_ && (next_->live != stored_->live || next_->logins != stored_->logins ||
                       next_->publishes_tls != stored_->publishes_tls)) {
    progress.pending = "the nodes get new settings";
  } else if (!situation.sources.password.shown) {
    progress.pending = "applications do not see the newest settings yet";
  } else if (std::ranges::count(observed.world.troubles, "ListenerPending", &Trouble::type) != 0) {
    progress.pending = "a listener has no address yet";
  } else if (std::ranges::count(situation.sources.troubles, "SecretMissing", &Trouble::type) != 0) {
    progress.pending = "a Secret is missing";
  }
}

Answer SettingsKeeper::act(const Round& round, const Observed& observed, const CallContext& write_call) {
  if (next_) {
    const Answer written = round.backend.store_settings(round.cluster, *next_, write_call);
    if (!written.ok()) return written;
    if (const std::string parts = stored_ ? changed_parts(stored_->live, next_->live) : ""; !parts.empty()) {
      news_ = fmt::format("settings {} change {}", config::digest_of(next_->live), parts);
    }
    stored_ = std::exchange(next_, std::nullopt);
    poll_ = Millis(0);
  }
  return stored_ ? push(round, observed) : Answer::accepted();
}

Answer SettingsKeeper::push(const Round& round, const Observed& observed) {
  const std::string digest = config::digest_of(stored_->live);
  refusal_.reset();
  // The canary comes first, since its directives may take back those that another node refuses.
  const std::optional<InstanceId> canary = trial_.canary();
  std::vector<InstanceId> places;
  for (const auto& [place, status] : observed.nodes) {
    places.insert(place == canary ? places.begin() : places.end(), place);
  }
  const config::LiveSettings tried = canary ? trial_.settings_of_canary(stored_->live) : config::LiveSettings();
  for (const InstanceId place : places) {
    const NodeStatus& status = observed.nodes.at(place);
    const NodeRef node = ref_of(observed, place);
    Answer answer = Answer::accepted();
    if (status.live_settings != (place == canary ? config::digest_of(tried) : digest)) {
      const std::string text = config::print_live_settings(place == canary ? tried : stored_->live);
      answer = round.nodes.set_live_settings(node, text, false, round.call);
    }
    const auto placement = placement_for(round.cluster, observed.world, place, status);
    if (answer.ok() && !placement.empty() && !round.cluster.spec.paused) {
      answer = round.nodes.set_config(node, placement, round.call);
    }
    if (answer.ok()) continue;
    answer.reason = fmt::format("{}: {}", Wording(observed, round.cluster).place(place), printable(answer.reason));
    if (answer.kind == Answer::Kind::kRefused) refusal_ = Trouble{"SettingsRefused", "NodeRefuses", answer.reason};
    return answer;
  }
  return Answer::accepted();
}

void recall_settings(const RedisCluster& cluster, Observed& observed) {
  const RedisClusterStatus& status = cluster.status;
  observed.settings.status = status.live;
  const Condition* progress = status.condition("Progressing");
  observed.settings.awaits_silent_node = progress != nullptr && progress->reason == "WaitingForNode";
  if (observed.settings.awaits_silent_node || (progress != nullptr && progress->reason == "ApplyingSettings"))
    observed.settings.pending = progress->message;
  if (status.observed_generation != cluster.generation) {
    observed.settings.pending = "no operator has looked at this spec yet";
    return;
  }
  for (const Condition& condition : status.conditions) {
    if (condition.status != ConditionStatus::kTrue || !condition_kind(condition.type).of_settings) continue;
    // The planner makes this condition too, for other reasons.
    if (condition.type == "RolloutBlocked" && condition.reason != "NotEnoughMemory") continue;
    add_troubles(observed, {{condition.type, condition.reason, condition.message}});
  }
}

}  // namespace guccho::ops
