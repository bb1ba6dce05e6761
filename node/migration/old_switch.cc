// The target's claim, and how the source learns its outcome when the answer is lost.
#include "node/migration/old_switch.h"

#include <fmt/core.h>

#include <algorithm>

#include "node/base/clock.h"
#include "node/base/log.h"
#include "node/migration/core_request.h"
#include "node/migration/host.h"
#include "node/migration/worker_visit.h"

namespace guccho::migration {

std::vector<std::string> MoveName::request(const char* step, const SlotSet& slots) const {
  std::vector<std::string> words = {"CLUSTER", "IMPORTSLOTS", step, source.str(), token};
  for (const SlotRange& range : slots.ranges()) {
    words.push_back(std::to_string(range.first.value));
    words.push_back(std::to_string(range.last.value));
  }
  return words;
}

size_t OldSwitch::replicas_of_target() const {
  return static_cast<size_t>(std::ranges::count(node_.view()->nodes, name_.target, &cluster::NodeView::primary_id));
}

bool OldSwitch::owns_all() const {
  const auto view = node_.view();
  bool all = view->self().is_primary();
  slots_.for_each([&](Slot s) { all &= view->owns(s); });
  return all;
}

Status OldSwitch::hand_over(PeerLink& link) {
  if (Status s = claim(link); !s) return s;
  const auto given = ask_core(node_, cluster::request::GiveSlots{slots_, name_.target}, stop_);
  // Another node may have them already, by a newer claim than the target's.
  if (given || !owns_all()) return {};
  return fail(plain_error(given.error().text));
}

Status OldSwitch::claim(PeerLink& link) {
  if (!owns_all()) return fail("this node lost the slots to another one");
  if (node_.paused_for_failover() || node_.fenced()) return fail("this node hands its slots to a replica");
  const auto answer = link.call(name_.request("CLAIM", slots_));
  if (!answer) return learn_outcome();
  if (*answer != "+OK") return fail("the target does not claim the slots: " + plain_error(*answer));
  return {};
}

// Nothing while the cluster does not say.
std::optional<Status> OldSwitch::outcome_by_view() {
  const auto view = node_.view();
  if (!view->self().is_primary()) return fail("this node is a replica now");
  if (!owns_all()) return Status();
  const cluster::NodeView* target = view->find(name_.target);
  // Its successor would have claimed the slots with the others, in the same message.
  const bool replaced = target == nullptr || target->is_replica();
  if (!replaced && (replicas_of_target() > 0 || !target->has(bus::kFlagFail))) return std::nullopt;
  const auto kept = ask_core(node_, cluster::request::KeepSlots{slots_}, stop_);
  if (!kept) return fail(plain_error(kept.error().text));
  return fail(fmt::format("{} failed before it claimed the slots", name_.target.view()));
}

std::optional<Status> OldSwitch::outcome_by_target() {
  PeerLink link(name_.target, stop_);
  if (!link.open(node_, PeerLink::kSilence)) return std::nullopt;
  const auto answer = link.call(name_.request("END"));
  if (!answer) return std::nullopt;
  if (*answer == ":1") return Status();
  if (*answer == ":0") return fail("the connection to the target broke before it claimed the slots");
  // Another process answers. The keys of the one before it are gone, unless a replica takes over.
  if (replicas_of_target() > 0 || !ask_core(node_, cluster::request::KeepSlots{slots_}, stop_)) return std::nullopt;
  return fail("the target restarted before it said that it claimed the slots");
}

Status OldSwitch::learn_outcome() {
  constexpr Millis kLookAgain{50};
  log::warning("{} did not answer whether it took over slots {}: they are not served until that is known",
               name_.target.view(), slots_.str());
  do {
    if (const std::optional<Status> known = outcome_by_view()) return *known;
    if (const std::optional<Status> known = outcome_by_target()) return *known;
  } while (pause_for(stop_, kLookAgain));
  return fail("this node stops");
}

}  // namespace guccho::migration
