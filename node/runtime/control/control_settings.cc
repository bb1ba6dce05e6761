// A turn without news costs one look at a flag. All members are compared once a second.
#include "node/runtime/control/control_settings.h"

#include <algorithm>
#include <ranges>

#include "node/base/clock.h"
#include "node/runtime/control/control_guard.h"
#include "node/runtime/control/control_link.h"
#include "node/runtime/node.h"

namespace guccho::runtime {
namespace {

using settings::Table;

constexpr size_t kMostUnsentBytes = size_t{256} << 10;
constexpr Millis kComparisonPeriod{1000};
// A shorter difference is a change on its way.
constexpr Millis kLastingDifference{2000};

auto members_in(const cluster::View& view) {
  return view.nodes | std::views::filter([](const cluster::NodeView& node) {
           return !node.has(bus::kFlagMyself | bus::kFlagHandshake);
         });
}

}  // namespace

void Control::Sharing::begin() {
  began_ = monotonic_now();
  has_members_ = !members_in(*control_.member_.view()).empty();
  state_.shared_settings.wakeup().notify();
}

// ---- links ----

// Anybody can use the ID of a member that needs no proof, and the settings include passwords.
bool Control::Sharing::may_exchange(const Link& link) const {
  return link.sender() == guard::Sender::kCanProve && (!link.is_plain() || !state_.users.password_required());
}

// An empty node that joins a cluster must not give it the settings of its own past.
void Control::Sharing::note_member(const Link& link) {
  if (!std::exchange(has_members_, true) && !control_.member_.owns_slots())
    state_.shared_settings.change([](Table& table) { table.unshare(); });
  if (link.sender() != guard::Sender::kCanProve) note_unreachable(link.peer());
  if (link.dead() || exchange_.is_open(link.id().value) || !may_exchange(link)) return;
  exchange_.open(link.id().value, link.peer(), !link.is_plain());
  has_news_ = true;
}

void Control::Sharing::note_unreachable(const NodeId& member) {
  if (!is_informed_) has_news_ |= unable_.insert(member).second;
}

bool Control::Sharing::receive(const Link& link, const bus::LightFrame& frame) {
  if (!control_.member_.knows(link.peer()) || !may_exchange(link)) return true;
  note_member(link);
  has_news_ = true;
  return state_.shared_settings.use([&](Table& table) { return exchange_.receive(link.id().value, frame, table); });
}

bool Control::Sharing::has_room(uint64_t link) const {
  const Link& found = *control_.links_.at(link);
  return found.unsent() < kMostUnsentBytes && may_exchange(found);
}

void Control::Sharing::transmit(uint64_t link, const bus::LightFrame& frame) {
  std::string bytes;
  bus::append_light(bytes, frame);
  control_.links_.at(link)->queue(bytes);
  filled_.insert(link);
}

// ---- the loop ----

void Control::Sharing::review_membership() {
  exchange_.keep_peers_if([this](const NodeId& id) { return control_.member_.knows(id); });
  if (control_.member_.has_peers()) return;
  has_members_ = false;
  const bool has_erased = state_.shared_settings.use([](Table& table) {
    const size_t before = table.size();
    guard::forget_cluster(table);
    return table.size() != before;
  });
  if (has_erased) control_.node_.setting_keeper().save_whole();
}

// Members that have started together may all lack a change, so the word of one of those is not enough.
void Control::Sharing::review_wait(const cluster::View& view, Instant now) {
  const auto is_informed = [this](const cluster::NodeView& node) {
    const settings::Exchange::Peer* peer = exchange_.find(node.id);
    return peer != nullptr && peer->is_informed;
  };
  const auto is_done = [this](const cluster::NodeView& node) {
    const settings::Exchange::Peer* peer = exchange_.find(node.id);
    return (peer != nullptr && peer->has_sent_all) || node.ip.empty() || unable_.contains(node.id);
  };
  const bool has_heard =
      std::ranges::any_of(members_in(view), is_informed) || std::ranges::all_of(members_in(view), is_done);
  const bool has_pending = state_.shared_settings.read([](const Table& table) { return table.has_pending(); });
  if ((!has_heard || has_pending) && now - began_ < kLongestWait) return;
  is_informed_ = true;
  unable_.clear();
  informed_.set_value();
}

void Control::Sharing::send(const cluster::View& view) {
  const settings::Sequence saved = state_.shared_settings.progress().saved;
  has_news_ |=
      !state_.shared_settings.read([&](const Table& table) { return exchange_.flush(table, saved, is_informed_); });
  // Sending may close links.
  for (const uint64_t id : std::exchange(filled_, {})) {
    if (const auto link = control_.links_.find(id); link != control_.links_.end()) link->second->send_queued();
  }
  std::vector<SharedSettings::Receipt> receipts;
  bool has_whole_table = false;
  for (const cluster::NodeView& node : members_in(view)) {
    const settings::Exchange::Peer* peer = exchange_.find(node.id);
    has_whole_table |= peer != nullptr && peer->has_sent_all;
    if (node.version.shares_settings() && !node.has(bus::kFlagPfail | bus::kFlagFail))
      receipts.push_back(peer != nullptr ? SharedSettings::Receipt{node.id, peer->receipt, peer->refusals}
                                         : SharedSettings::Receipt{node.id});
  }
  state_.shared_settings.note_receipts(std::move(receipts));
  if (has_whole_table) control_.guard_->make_secret_if_missing();
}

void Control::Sharing::compare_members(const cluster::View& view, Instant now) {
  const uint64_t own = state_.shared_settings.read([](const Table& table) { return table.digest_of_values(); });
  const auto earlier = std::exchange(differences_, {});
  std::vector<NodeId> lasting;
  bool is_any_unknown = false;
  for (const cluster::NodeView& node : members_in(view)) {
    const settings::Exchange::Peer* peer = exchange_.find(node.id);
    is_any_unknown |= peer == nullptr && !node.is_other_server();
    if (peer == nullptr || peer->values == own) continue;
    const auto known = earlier.find(node.id);
    const Instant since = known != earlier.end() && known->second.values == peer->values ? known->second.since : now;
    differences_[node.id] = {peer->values, since};
    if (now - since >= kLastingDifference) lasting.push_back(node.id);
  }
  state_.shared_settings.set_differing_members(std::move(lasting));
  const SettingKeeper& keeper = control_.node_.setting_keeper();
  state_.shared_settings.use([&](Table& table) {
    if (differences_.empty() && !is_any_unknown)
      table.forget_deleted_users([&](const settings::Setting& user) { return !keeper.is_configured(user.name); });
    table.retry_refused();
  });
}

void Control::Sharing::end_turn() {
  const Instant now = monotonic_now();
  const auto view = control_.member_.view();
  const bool is_comparison_due = now >= next_comparison_;
  const bool has_new_view = std::exchange(seen_view_, view->version) != view->version;
  const bool has_table_news = state_.shared_settings.take_news();
  if (!std::exchange(has_news_, false) && !has_table_news && !has_new_view && !is_comparison_due) return;
  if (has_new_view) review_membership();
  if (is_comparison_due) {
    next_comparison_ = now + kComparisonPeriod;
    compare_members(*view, now);
  }
  control_.node_.setting_keeper().catch_up();
  if (!is_informed_) review_wait(*view, now);
  send(*view);
}

}  // namespace guccho::runtime
