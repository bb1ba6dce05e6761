// The trust between nodes: their authority, their user, and the stages of TLS on their links.
#include <algorithm>

#include "operator/settings/step.h"

namespace guccho::ops {
namespace {

using config::BusTls;

// A container that restarts reads a Secret that may be two minutes old. The other nodes still let it in.
constexpr Millis kLongestNodeGrace = std::chrono::minutes(5);

NodeTls wanted_node_tls(const SettingsStep& step) {
  if (step.spec.node_tls) return *step.spec.node_tls;
  if (step.spec.tls) return NodeTls::kAll;
  return step.stored.default_node_tls;
}

Status replace_node_credentials(SettingsRecord& record, const ObjectKey& cluster, UnixMillis now) {
  const Result<KeyPair> authority = make_authority("nodes of " + cluster.str(), now);
  const Result<std::string> password = make_password();
  if (!authority || !password) return std::unexpected(authority ? password.error() : authority.error());
  record.node_authority = *authority;
  record.node_password = *password;
  return {};
}

// It lasts as long as its authority, so that the bus needs no operator.
Status issue_node_certificate(SettingsRecord& record, UnixMillis now) {
  const Result<KeyPair> pair =
      make_certificate(record.node_authority, {.names = {config::kNodeServerName}, .days = kAuthorityDays}, now);
  if (!pair) return std::unexpected(pair.error());
  record.live.nodes.certificate = pair->certificate;
  record.live.nodes.key = pair->key;
  return {};
}

Status make_node_credentials(SettingsStep& step) {
  const std::string& rotate = step.situation.cluster.rotate_authority;
  const bool asked = !rotate.empty() && rotate != step.stored.rotated_authority;
  if (!asked && !ends_within(step.stored.node_authority.certificate, kRenewAuthorityWithDaysLeft, step.situation.now)) {
    return {};
  }
  return replace_node_credentials(step.next, step.situation.cluster.key, step.situation.now);
}

// Nodes first trust the new authority and password, then use them, and at last drop the old ones.
Status rotate_node_credentials(SettingsStep& step) {
  config::LiveSettings& live = step.next.live;
  const KeyPair& authority = step.next.node_authority;
  const bool trusted = step.situation.agreed && authority == step.stored.node_authority;
  const bool in_use = is_signed_by(live.nodes.certificate, authority.certificate);
  const Millis grace = std::min(step.grace, kLongestNodeGrace);
  step.overlap("node-authority", live.nodes.authorities, {authority.certificate}, trusted && in_use, grace);
  step.overlap("node-password", live.node_passwords, {step.next.node_password}, trusted && in_use, grace);
  if (in_use || (!trusted && !live.nodes.certificate.empty())) return {};
  if (Status issued = issue_node_certificate(step.next, step.situation.now); !issued) return issued;
  std::iter_swap(live.node_passwords.begin(), std::ranges::find(live.node_passwords, step.next.node_password));
  return {};
}

BusTls next_bus_stage(const SettingsStep& step, bool closes) {
  const BusTls stage = step.stored.live.bus;
  if (closes && step.situation.agreed) return stage == BusTls::kAccepted ? BusTls::kDialled : BusTls::kRequired;
  if (!closes && step.situation.agreed) return stage == BusTls::kRequired ? BusTls::kDialled : BusTls::kAccepted;
  return stage;
}

}  // namespace

Result<SettingsRecord> with_new_identity(SettingsRecord record, const ObjectKey& cluster, UnixMillis now) {
  Status made = replace_node_credentials(record, cluster, now);
  if (made) made = issue_node_certificate(record, now);
  if (!made) return std::unexpected(made.error());
  record.live.nodes.authorities = {record.node_authority.certificate};
  record.live.node_passwords = {record.node_password};
  record.live.addresses.clear();
  std::erase_if(record.timers, [](const auto& timer) { return timer.first.starts_with("node-"); });
  return record;
}

Status advance_node_trust(SettingsStep& step) {
  if (Status made = make_node_credentials(step); !made) return made;
  if (Status rotated = rotate_node_credentials(step); !rotated) return rotated;

  const config::LiveSettings& stored = step.stored.live;
  config::LiveSettings& live = step.next.live;
  NodeTls wanted = wanted_node_tls(step);
  // Such a member has no certificate, and would be cut off with its slots.
  if (step.situation.has_strangers && wanted != NodeTls::kNone && stored.bus == BusTls::kAccepted) {
    step.trouble({"NodeTLSPending", "ForeignMembers",
                  "the cluster has members that the operator did not make. TLS between the nodes waits until they are "
                  "forgotten"});
    wanted = NodeTls::kNone;
  }
  live.bus = next_bus_stage(step, wanted != NodeTls::kNone);
  if (wanted == NodeTls::kAll && step.situation.agreed) live.links_tls = true;
  if (wanted != NodeTls::kAll && step.situation.agreed && !stored.refuses_plaintext) live.links_tls = false;

  // A foreign member on an open bus does not know the nodes' user.
  const bool has_password = !live.users.at(kDefaultLogin).hashes.empty();
  const bool logs_in = live.bus != BusTls::kAccepted || (has_password && !step.situation.has_strangers);
  if (!logs_in || step.situation.agreed) live.logs_in_as_node = logs_in;
  return {};
}

}  // namespace guccho::ops
