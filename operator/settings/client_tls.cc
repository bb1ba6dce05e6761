// TLS for clients: the certificate, the authorities, and the end of plain text.
#include <fmt/format.h>

#include <algorithm>

#include "operator/model/print.h"
#include "operator/settings/short_name.h"
#include "operator/settings/step.h"

namespace guccho::ops {
namespace {

using Names = std::vector<std::string>;

constexpr const char* kNewAuthorityTimer = "new-client-authority";
constexpr const char* kEndOfTlsTimer = "end-of-tls";
// The first of these runs from the moment that a user's new authority is stored, the second once applications see it.
constexpr const char* kGivenAuthorityTimers = "given-authority";
constexpr const char* kStoredAuthorityTimer = "given-authority/stored";
constexpr const char* kShownAuthorityTimer = "given-authority/shown";
// The same for a certificate that drops the short name, until applications have had time to read the full one.
constexpr const char* kShortNameTimers = "short-name";
constexpr const char* kShortNameEndsTimer = "short-name/stored";
constexpr const char* kShownFullNameTimer = "short-name/shown";
// A certificate with so little time left holds no new one back.
constexpr Millis kLastMinutes = std::chrono::minutes(5);

Names wanted_names(const SettingsSources& sources) {
  Names out = sources.names;
  if (!sources.listeners) return out;
  for (const auto& [name, listener] : *sources.listeners) {
    for (const std::string& host : listener.names) {
      if (std::ranges::count(out, host) == 0) out.push_back(host);
    }
  }
  return out;
}

std::string some_of(const Names& names) {
  constexpr size_t kShown = 6;
  const auto shown = static_cast<ptrdiff_t>(std::min(names.size(), kShown));
  return fmt::format("{}{}", fmt::join(names.begin(), names.begin() + shown, ", "),
                     names.size() > kShown ? " and others" : "");
}

// The authorities that applications need for the user's certificate. Empty: they use those of their system.
std::string authorities_of_server(const SettingsStep& step, const TlsSource& source) {
  if (is_trusted_by(source.pair.certificate, source.authorities)) return only_certificates(source.authorities);
  const bool is_of_clients =
      source.issuers == source.authorities && step.spec.tls->client_certificates != ClientCertificates::kNone;
  return is_of_clients ? std::string() : only_certificates(source.issuers);
}

// Whether applications verify the present certificate by the published authorities, and can go on doing so.
bool is_relied_on(const SettingsStep& step) {
  const std::string& present = step.stored.live.clients.certificate;
  return step.stored.publishes_tls && !ends_within(present, 0, step.situation.now + kLastMinutes) &&
         is_trusted_by(present, bundle_of(step.stored.published_authorities));
}

bool contradicts_its_authorities(const TlsSource& source) {
  return !source.issuers.empty() && !is_trusted_by(source.pair.certificate, source.authorities) &&
         !is_trusted_by(source.pair.certificate, source.issuers);
}

std::optional<Trouble> flaw_of(const SettingsStep& step, const TlsSource& source, const Names& names) {
  const auto flaw = [&](const char* reason, const std::string& what) {
    return Trouble{"CertificateInvalid", reason, fmt::format("spec.tls: {}: {}", source.origin, what)};
  };
  const std::string& certificate = source.pair.certificate;
  const auto start = start_of_certificate(certificate);
  const auto end = end_of_certificate(certificate);
  if (!start || !end) return flaw("Unreadable", "the certificate is not in PEM");
  if (*end <= step.situation.now) return flaw("Expired", "the certificate ended at " + time_text(*end));
  if (*start > step.situation.now) return flaw("NotYetValid", "the certificate begins at " + time_text(*start));
  if (contradicts_its_authorities(source) && is_relied_on(step))
    return flaw("WrongAuthority", "none of the given CAs has signed the certificate, or its chain is incomplete");
  const config::TlsIdentity& present = step.stored.live.clients;
  if (source.pair == KeyPair{present.certificate, present.key}) return std::nullopt;
  if (!key_fits(source.pair))
    return flaw("KeyMismatch", "the key does not belong to the certificate, or has a passphrase");
  const Names missing = missing_names(certificate, names);
  if (missing == names && !step.sources.has_more_names)
    return flaw("WrongNames", "the certificate has none of the names " + some_of(names));
  Names dropped = missing;
  for (const std::string& name : missing_names(present.certificate, missing)) std::erase(dropped, name);
  if (!dropped.empty() && !ends_within(present.certificate, 0, step.situation.now)) {
    return flaw("WrongNames", fmt::format("the certificate lacks {}, which the present one has", some_of(dropped)));
  }
  // A node may refuse more, such as a short key.
  const Judgement judgement = step.situation.judge({.clients = {certificate, source.pair.key}});
  if (judgement.kind == Judgement::Kind::kRefused) return flaw("Refused", judgement.reason);
  return std::nullopt;
}

// Applications see the authority of a new certificate for the grace time before the nodes load that certificate.
bool waits_for_applications(SettingsStep& step, const TlsSource& source) {
  const std::string& certificate = source.pair.certificate;
  if (certificate == step.stored.live.clients.certificate || !is_relied_on(step) ||
      !is_trusted_by(certificate, authorities_of_server(step, source))) {
    return false;
  }
  if (!is_trusted_by(certificate, bundle_of(step.stored.published_authorities))) {
    step.drop_timers(kGivenAuthorityTimers);
    step.next.timers[kStoredAuthorityTimer] = step.situation.now;
    return true;
  }
  if (!step.next.timers.contains(kStoredAuthorityTimer)) return false;
  return !step.sources.password.shown || !step.has_waited(kShownAuthorityTimer, step.grace);
}

// Applications see the full name for the grace time before the nodes load a certificate that drops the short one.
bool waits_for_full_name(SettingsStep& step, const TlsSource& source) {
  const std::string& present = step.stored.live.clients.certificate;
  const Names short_name = {step.situation.cluster.key.name};
  if (!step.stored.publishes_tls || ends_within(present, 0, step.situation.now + kLastMinutes) ||
      !missing_names(present, short_name).empty() || missing_names(source.pair.certificate, short_name).empty()) {
    step.drop_timers(kShortNameTimers);
    return false;
  }
  if (step.next.timers.try_emplace(kShortNameEndsTimer, step.situation.now).second) return true;
  if (!step.sources.password.shown && !step.next.timers.contains(kShownFullNameTimer)) return true;
  // The timer stays when it has run out, since a new CA may hold the certificate back for longer.
  const UnixMillis shown = step.next.timers.try_emplace(kShownFullNameTimer, step.situation.now).first->second;
  return step.situation.now - shown < step.grace;
}

Trouble pending_certificate(const SettingsStep& step, const TlsSource& source, const char* timer, const char* reason,
                            const std::string& why) {
  const auto shown = step.next.timers.find(timer);
  const std::string when =
      shown == step.next.timers.end() ? "after the grace time" : "at " + time_text(shown->second + step.grace);
  return {
      "CertificatePending", reason,
      fmt::format("spec.tls: {}: the certificate {}. The nodes load it {}; spec.rotationGraceSeconds sets that time",
                  source.origin, why, when)};
}

// False: the source is refused, and nothing of it may be used.
bool take_given_certificate(SettingsStep& step, const TlsSource& source) {
  const Names names = wanted_names(step.sources);
  if (auto flaw = flaw_of(step, source, names)) {
    step.trouble(std::move(*flaw));
    return false;
  }
  // Both waits run side by side.
  const bool drops_short_name = waits_for_full_name(step, source);
  if (waits_for_applications(step, source)) {
    step.trouble(pending_certificate(step, source, kShownAuthorityTimer, "NewAuthority",
                                     "has a new CA, which applications must learn from their ca.crt first"));
    return true;
  }
  step.drop_timers(kGivenAuthorityTimers);
  if (drops_short_name) {
    step.trouble(pending_certificate(
        step, source, kShownFullNameTimer, "ShortNameDropped",
        fmt::format("lacks the name {}, so applications must read the full name from their Secret first",
                    step.situation.cluster.key.name)));
    return true;
  }
  step.drop_timers(kShortNameTimers);
  step.next.live.clients.certificate = source.pair.certificate;
  step.next.live.clients.key = source.pair.key;
  step.next.client_authority = step.next.next_client_authority = {};
  step.next.timers.erase(kNewAuthorityTimer);
  if (const Names missing = missing_names(source.pair.certificate, names); !missing.empty()) {
    step.trouble({"CertificateLacksNames", "NamesMissing",
                  fmt::format("spec.tls: {}: clients that use {} cannot verify the certificate", source.origin,
                              some_of(missing))});
  }
  return true;
}

// Applications see a new authority for the grace time before it signs anything.
Status rotate_client_authority(SettingsStep& step) {
  SettingsRecord& next = step.next;
  const UnixMillis now = step.situation.now;
  const std::string& rotate = step.situation.cluster.rotate_authority;
  const bool asked = !rotate.empty() && rotate != step.stored.rotated_authority;
  const bool is_due = ends_within(next.client_authority.certificate, kRenewAuthorityWithDaysLeft, now);
  if (asked || (is_due && next.next_client_authority.key.empty())) {
    const Result<KeyPair> made = make_authority("clients of " + step.situation.cluster.key.str(), now);
    if (!made) return std::unexpected(made.error());
    next.next_client_authority = *made;
    next.timers.erase(kNewAuthorityTimer);
  }
  if (next.next_client_authority.key.empty()) return {};
  const bool nothing_to_keep = ends_within(next.live.clients.certificate, 0, now);
  const bool shown = next.next_client_authority == step.stored.next_client_authority && step.sources.password.shown;
  if (nothing_to_keep || (shown && step.has_waited(kNewAuthorityTimer, step.grace))) {
    next.client_authority = std::exchange(next.next_client_authority, {});
    next.timers.erase(kNewAuthorityTimer);
  }
  return {};
}

void advance_authorities(SettingsStep& step, const TlsSource& source) {
  SettingsRecord& next = step.next;
  const Names given = source.authorities.empty() ? Names() : Names{only_certificates(source.authorities)};
  step.overlap("client-authority", next.live.clients.authorities, given, true, step.grace);
  Names of_server;
  if (!step.spec.tls->is_issued()) of_server.push_back(authorities_of_server(step, source));
  std::erase(of_server, "");
  for (const KeyPair* own : {&next.client_authority, &next.next_client_authority}) {
    if (!own->key.empty()) of_server.push_back(own->certificate);
  }
  const bool superseded = step.situation.agreed && next.next_client_authority.key.empty() &&
                          !next.timers.contains(kStoredAuthorityTimer) && !next.timers.contains(kShortNameEndsTimer) &&
                          next.live.clients.certificate == step.stored.live.clients.certificate;
  step.overlap("server-authority", next.published_authorities, of_server, superseded, step.grace);
}

void advance_demand(SettingsStep& step, const TlsSource& source) {
  const ClientCertificates wanted = step.spec.tls->client_certificates;
  if (wanted != ClientCertificates::kNone && source.authorities.empty()) {
    return step.trouble({"CertificateInvalid", "NoAuthority",
                         fmt::format("spec.tls.clientCertificates: {} has no ca.crt: name a Secret with the clients' "
                                     "authority in caSecretName",
                                     source.origin)});
  }
  config::TlsAuthClients& demand = step.next.live.client_certificates;
  demand = wanted == ClientCertificates::kRequired ? config::TlsAuthClients::kYes : config::TlsAuthClients::kNo;
  if (wanted == ClientCertificates::kOptional) demand = config::TlsAuthClients::kOptional;
}

Status take_source(SettingsStep& step, const TlsSource& source) {
  if (!source.authorities.empty() && !end_of_certificate(source.authorities)) {
    step.trouble({"CertificateInvalid", "Unreadable", "spec.tls: the authorities are not in PEM"});
    return renew_issued_certificate(step);
  }
  if (step.spec.tls->is_issued()) {
    step.drop_timers(kGivenAuthorityTimers);
    step.drop_timers(kShortNameTimers);
    if (Status rotated = rotate_client_authority(step); !rotated) return rotated;
  } else if (!take_given_certificate(step, source)) {
    return renew_issued_certificate(step);
  }
  // The operator's certificate stays in use while the user's waits.
  if (Status renewed = renew_issued_certificate(step); !renewed) return renewed;
  advance_authorities(step, source);
  advance_demand(step, source);
  return {};
}

// Plain text is allowed, then published. TLS ends a grace time after applications can see that.
void end_tls(SettingsStep& step) {
  SettingsRecord& next = step.next;
  next.live.refuses_plaintext = false;
  if (step.situation.agreed && !step.stored.live.refuses_plaintext) next.publishes_tls = false;
  if (next.live.clients.certificate.empty() || step.stored.publishes_tls || !step.sources.password.shown) return;
  if (!step.has_waited(kEndOfTlsTimer, step.grace)) return;
  next.live.clients = {};
  next.live.client_certificates = config::TlsAuthClients::kNo;
  next.client_authority = next.next_client_authority = {};
  next.published_authorities.clear();
  next.timers.erase(kNewAuthorityTimer);
  for (const char* list : {"client-authority", "server-authority", kGivenAuthorityTimers, kShortNameTimers})
    step.drop_timers(list);
}

}  // namespace

bool allows_short_name(const SettingsRecord& record, const std::string& name) {
  if (record.timers.contains(kShortNameEndsTimer)) return false;
  const std::string& certificate = record.live.clients.certificate;
  // The operator adds each name that its own certificate lacks.
  return certificate.empty() || !record.client_authority.key.empty() || missing_names(certificate, {name}).empty();
}

Status renew_issued_certificate(SettingsStep& step) {
  const KeyPair& authority = step.next.client_authority;
  config::TlsIdentity& identity = step.next.live.clients;
  if (authority.key.empty()) return {};
  const Names names = wanted_names(step.sources);
  if (is_signed_by(identity.certificate, authority.certificate) && missing_names(identity.certificate, names).empty() &&
      !ends_within(identity.certificate, kRenewWithDaysLeft, step.situation.now)) {
    return {};
  }
  const Result<KeyPair> pair = make_certificate(authority, {.names = names, .for_client = false}, step.situation.now);
  if (!pair) return std::unexpected(pair.error());
  identity.certificate = pair->certificate;
  identity.key = pair->key;
  return {};
}

Status advance_client_tls(SettingsStep& step) {
  if (!step.spec.tls) {
    end_tls(step);
    return {};
  }
  step.next.timers.erase(kEndOfTlsTimer);
  if (Status taken = step.sources.tls ? take_source(step, *step.sources.tls) : renew_issued_certificate(step); !taken) {
    return taken;
  }
  const config::LiveSettings& stored = step.stored.live;
  if (step.situation.agreed && !stored.clients.certificate.empty()) step.next.publishes_tls = true;
  const bool may_refuse = step.situation.agreed && stored.links_tls && step.next.live.links_tls &&
                          step.stored.publishes_tls && step.sources.password.shown;
  // A refused certificate or authority must not also end the plain text that works.
  const bool is_whole =
      step.sources.tls && std::ranges::count(step.out.troubles, "CertificateInvalid", &Trouble::type) == 0;
  if (step.spec.tls->allows_plaintext) {
    step.next.live.refuses_plaintext = false;
  } else if (may_refuse && is_whole) {
    step.next.live.refuses_plaintext = true;
  }
  return {};
}

}  // namespace guccho::ops
