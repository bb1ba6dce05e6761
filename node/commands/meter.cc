// When the meter asks for room, which writes get a journal, and where a handler is interrupted.
#include "node/commands/meter.h"

#include <algorithm>
#include <exception>

#include "node/base/memory_limit.h"
#include "node/commands/room.h"
#include "node/commands/scripts/scripting.h"

namespace guccho::commands {
namespace {

using store::Journal;

// The meter asks for so much more than it needs at the moment.
constexpr uint64_t kAdvance = uint64_t{256} << 10;

// Such a handler changes nothing but values, its reply and its own variables.
bool works_only_on_data(const CommandSpec& spec) {
  if (spec.keys.empty()) return spec.has(kReadonly) && (spec.categories & kCatKeyspace) != 0;
  return (spec.has(kReadonly) || spec.has(kWrite)) && spec.where == Where::kOwner && !is_script_call(spec) &&
         !spec.has(kSendsKeysAway);
}

// A journal slows a write down, so only a write that could plausibly use up the room gets one.
bool may_use_up_room(const Context& c) {
  constexpr uint64_t kMostPerArgument = uint64_t{64} << 10;  // an item of a filter can take a page for each of its bits
  constexpr uint64_t kMostPerSourceByte = 4;
  const bool has_sources =
      std::ranges::any_of(c.spec.keys, [](const KeySpec& key) { return (key.flags & kKeyRO) != 0; });
  const uint64_t bytes = c.argc() * kMostPerArgument + (has_sources ? kMostPerSourceByte * c.data().used_bytes() : 0);
  return bytes > kLargeAllocation && !would_fit(bytes, memory_lines().ceiling);
}

}  // namespace

void Meter::PureSection::set(bool is_pure) {
  if (Meter* meter = current()) meter->is_pure_ = is_pure;
}

// ---- what may be interrupted ----

bool Meter::may_be_interrupted() const {
  const bool has_announced = c_.dirty() || c_.rewritten() || c_.deferred();
  return !c_.caller.from_primary && !has_announced && (is_pure_ || works_only_on_data(c_.spec)) &&
         std::uncaught_exceptions() == 0;
}

bool Meter::can_be_undone() const {
  const Journal* journal = Journal::active();
  return journal != nullptr && !journal->has_given_up() && c_.spec.has(kDenyOom) &&
         (has_own_journal_ || c_.effects.undoes_refused_write());
}

// ---- growth ----

// A long request holds a promise for its own value until it is answered. The stored part must not count twice.
bool Meter::has_room(uint64_t bytes) const {
  if (has_room_for(bytes)) return true;
  uint64_t request_bytes = 0;
  for (const std::string_view word : c_.args) request_bytes += word.size();
  return would_fit(bytes, memory_lines().ceiling + std::min({grown_, request_bytes, promised_memory()}));
}

void Meter::note_promise(uint64_t bytes) {
  granted_ = std::max(granted_, grown_ + bytes);
}

void Meter::note_step(const Step& step) {
  grown_ += step.bytes;
  if (!step.is_near_limit || grown_ <= std::max(granted_, kLargeAllocation) || !may_be_interrupted()) return;
  const bool can_stop_here = step.claimed != 0 && !has_changed_data();
  if (!can_stop_here && !can_be_undone()) return;
  const bool fits = has_room(step.claimed + kAdvance);
  granted_ = fits ? grown_ + kAdvance : 0;
  if (fits) return;
  if (can_stop_here) throw Interruption();
  is_overdrawn_ = true;
  Journal::active()->stop_before_next_change(stop_if_overdrawn);
}

// A transaction's journal outlives the command that has asked it to stop.
void Meter::stop_if_overdrawn() {
  const Meter* meter = current();
  if (meter != nullptr && meter->is_overdrawn_ && meter->may_be_interrupted() && meter->can_be_undone())
    throw Interruption();
}

// ---- the meter's own journal ----

// The journal gives up once it has no use.
bool Meter::admit_journal_steps(size_t /*bytes*/, size_t more) {
  const Meter* meter = current();
  if (meter == nullptr) return true;
  if (!meter->may_be_interrupted()) return false;
  if (!meter->has_room(more)) throw Interruption();
  return true;
}

void Meter::run_large_write() {
  if (!has_memory_limit(c_) || Journal::active() != nullptr || !works_only_on_data(c_.spec) || !may_use_up_room(c_))
    return c_.spec.handler(c_);
  Journal journal(Journal::WhenFull::kGiveUp, admit_journal_steps);
  has_own_journal_ = true;
  try {
    const Journal::Scope journaled(&journal);
    c_.spec.handler(c_);
  } catch (const Interruption&) {
    const Pause pause;
    journal.undo();
    throw;
  }
}

}  // namespace guccho::commands
