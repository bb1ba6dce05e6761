// A refused link stays open until it counts as silent, since its peer would dial again at once after a reset.
#include "node/runtime/control/control_guard.h"

#include <algorithm>

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/config/live_settings.h"
#include "node/net/peer_login.h"
#include "node/runtime/control/bus_keys.h"
#include "node/runtime/control/control_link.h"
#include "node/runtime/control/control_settings.h"

namespace guccho::runtime {

using guard::Standing;

// The stamp of a secret that nobody has renewed. Members that make one at the same time agree by its tie.
constexpr int64_t kStampOfFirstSecret = 1;

bool Control::Guard::asks_for_proof() const {
  return state_.users.password_required();
}

void Control::Guard::update_guarded() {
  const bool is_guarded = asks_for_proof() && !needs_certificates(*state_.config());
  if (std::exchange(is_guarded_, is_guarded) == is_guarded) return;
  std::vector<NodeId> members;
  for (const cluster::NodeView& node : control_.member_.view()->nodes) {
    if (control_.member_.knows(node.id)) members.push_back(node.id);
  }
  state_.shared_settings.change([&](settings::Table& table) { guard::set_guarded(table, is_guarded, members); });
  reviewed_.reset();
}

Standing Control::Guard::standing_of(const NodeId& member) const {
  return state_.shared_settings.read([&](const settings::Table& table) { return guard::standing_of(table, member); });
}

void Control::Guard::set_standing(const NodeId& member, Standing standing) {
  if (standing_of(member) == standing) return;
  state_.shared_settings.change([&](settings::Table& table) { guard::set_standing(table, member, standing); });
}

// A stranger must not fill the log.
bool Control::Guard::is_first_warning(std::string about) {
  constexpr size_t kMostWarnings = 100;
  if (const Instant now = monotonic_now(); now - warned_since_ >= guard::Dialler::kMemory) {
    warned_.clear();
    warned_since_ = now;
  }
  return warned_.size() < kMostWarnings && warned_.insert(std::move(about)).second;
}

// ---- new links ----

void Control::Guard::note_order(const cluster::request::Meet& meet) {
  const auto bus_port = static_cast<uint16_t>(meet.bus_port != 0 ? meet.bus_port : meet.port + 10000);
  const Millis handshake_timeout = std::max(control_.member_.config().node_timeout, Millis(1000));
  dialler_.note_order({meet.ip, bus_port}, monotonic_now() + handshake_timeout);
}

void Control::Guard::note_meet(const Link& link, const bus::Header& meet) {
  if (link.key() != nullptr && !control_.member_.knows(meet.sender))
    note_order({.ip = meet.ip.empty() ? link.remote_ip() : meet.ip, .bus_port = meet.bus_port});
}

bool Control::Guard::may_lack_password(const cluster::LinkId& link, const guard::Address& address) const {
  return dialler_.is_ordered(address, monotonic_now()) ||
         standing_of(control_.member_.target_of(link)) == Standing::kAdmitted;
}

// A link without a target only probes a port.
net::Stream Control::Guard::dial(int fd, const cluster::OpenLink& request) {
  const net::Transport transport = net::bus_transport(*state_.config());
  net::Stream stream = net::Stream::dialled(fd, transport, state_.tls().get());
  const NodeId target = control_.member_.target_of(request.link);
  if (transport != net::Transport::kPlain || target.is_null()) return stream;
  const guard::Address address{request.ip, request.bus_port};
  const bool has_proved = asks_for_proof() && standing_of(target) == Standing::kProven;
  if (const std::optional<size_t> turn = dialler_.choose_key(address, has_proved, monotonic_now())) {
    const std::vector<net::NamedKey> keys = offered_keys(state_, may_lack_password(request.link, address));
    if (!keys.empty()) stream.begin_with_key(keys[*turn % keys.size()]);
  }
  return stream;
}

net::Stream Control::Guard::accept(int fd) const {
  const auto config = state_.config();
  if (config->tls_cluster) return net::Stream::tls_server(fd, *state_.tls(), config::TlsAuthClients::kYes);
  if (needs_certificates(*config))
    return net::Stream::accepted(fd, {.contexts = state_.tls(), .takes_plaintext = false});
  const auto find_keys = [&state = state_](std::string_view name) { return accepted_keys(state, name); };
  return net::Stream::accepted(fd, {.contexts = state_.tls(), .find_keys = find_keys});
}

bool Control::Guard::shuts_out(const net::Accepted& peer) {
  const auto config = state_.config();
  if (peer.is_loopback || !config->protected_mode || asks_for_proof() || needs_certificates(*config)) return false;
  if (is_first_warning(peer.ip)) {
    log::warning(
        "BusProtected: the bus ignores {}, since protected mode is on and clients need no password. Give all nodes one "
        "password.",
        peer.ip);
  }
  return true;
}

// ---- open links ----

void Control::Guard::dial_again_with_key(Link& link) {
  dialler_.want_proof(link.address(), monotonic_now());
  link.lose(true);
}

bool Control::Guard::hears(Link& link, const NodeId& sender, guard::Sender kind) {
  if (!link.is_plain() || !asks_for_proof()) return true;
  update_guarded();
  const bool is_outbound = !link.id().inbound();
  if (guard::is_heard({.sender = kind,
                       .is_from_member = control_.member_.knows(sender),
                       .standing = standing_of(sender),
                       .answers_order = is_outbound && dialler_.is_ordered(link.address(), monotonic_now())})) {
    return true;
  }
  if (kind == guard::Sender::kCanProve && is_outbound) {
    on_proof_required(link);
  } else if (!link.peer().is_null()) {
    link.lose(false);
  } else if (kind == guard::Sender::kCanProve) {
    link.ask_for_proof();
  } else if (is_first_warning(sender.str())) {
    log::warning(
        "BusNeedsProof: the bus ignores node {} at {}, which cannot prove a password. To admit it, send CLUSTER MEET "
        "with its address to this node.",
        sender.view(), link.remote_ip());
  }
  return false;
}

void Control::Guard::note_heard(Link& link) {
  const bool is_outbound = !link.id().inbound();
  const bool can_prove = link.sender() == guard::Sender::kCanProve;
  const bool is_member = control_.member_.knows(link.peer());
  if (!link.is_plain()) {
    if (is_outbound) dialler_.note_proof(link.address());
    update_guarded();
    if (is_member && can_prove && is_guarded_ == true) set_standing(link.peer(), Standing::kProven);
  } else if (asks_for_proof() && is_outbound) {
    if (can_prove && !dialler_.has_given_up(link.address(), monotonic_now())) return dial_again_with_key(link);
    if (is_member && dialler_.is_ordered(link.address(), monotonic_now())) {
      dialler_.end_order(link.address());
      set_standing(link.peer(), Standing::kAdmitted);
      log::warning("Node {} is admitted to the bus without a proof. The bus is open while that node is a member.",
                   link.peer().view());
    }
  }
  if (is_member) control_.sharing_->note_member(link);
}

void Control::Guard::on_proof_required(Link& link) {
  if (link.id().inbound() || !link.is_plain()) return;
  offered_keys(state_, may_lack_password(link.id(), link.address())).empty() ? on_key_refused(link)
                                                                             : dial_again_with_key(link);
}

// LinkFailed makes the core pause before the next attempt.
void Control::Guard::on_key_refused(Link& link) {
  const guard::Address& address = link.address();
  const size_t keys = offered_keys(state_, may_lack_password(link.id(), address)).size();
  if (dialler_.note_refused_key(address, keys, monotonic_now()))
    return control_.lose(link.id(), cluster::LinkLost{.link = link.id(), .reset = true});
  if (is_first_warning(fmt::format("{} {}", address.ip, address.bus_port))) {
    log::warning(
        "BusProofFailed: the node at {}:{} has accepted neither this node's secret nor its passwords. Give both nodes "
        "the same password.",
        address.ip, address.bus_port);
  }
  control_.lose(link.id(), cluster::LinkFailed{.link = link.id()});
}

bool Control::Guard::may_tell(const Link& link) const {
  return !link.is_plain() || !asks_for_proof() || !link.peer().is_null() ||
         standing_of(control_.member_.target_of(link.id())) == Standing::kAdmitted;
}

// ---- the loop ----

void Control::Guard::make_secret_if_missing() {
  if (is_guarded_ != true || !uses_bus_secret(*state_.config()) || bus_secret(state_)) return;
  state_.shared_settings.change([](settings::Table& table) {
    table.merge(settings::make_setting(std::string(settings::kBusSecret), kStampOfFirstSecret, net::make_secret()));
  });
}

void Control::Guard::review_link(Link& link, const std::optional<net::NamedKey>& renewed_secret) {
  const net::NamedKey* key = link.key();
  if (renewed_secret && key != nullptr && *key != *renewed_secret) return link.lose(true);
  if (!link.peer().is_null() && hears(link, link.peer(), link.sender())) note_heard(link);
}

// A peer that knew the old secret or an old password may still have a link, so a renewal ends those links.
void Control::Guard::review() {
  dialler_.forget_old(monotonic_now());
  update_guarded();
  const uint64_t digest =
      state_.shared_settings.read([](const settings::Table& table) { return table.digest_of_versions(); });
  if (std::exchange(reviewed_, digest) == digest) return;
  std::optional<net::NamedKey> renewed;
  if (const auto secret = bus_secret(state_); secret && std::exchange(secret_, secret->value) != secret->value) {
    if (secret->version.stamp != kStampOfFirstSecret) renewed = key_of_secret(*secret);
  }
  std::vector<Link*> links;
  links.reserve(control_.links_.size());
  for (const auto& [id, link] : control_.links_) links.push_back(link.get());
  // A link that ends meanwhile stays in memory until the end of this turn.
  for (Link* link : links) {
    if (!link->dead()) review_link(*link, renewed);
  }
}

}  // namespace guccho::runtime
