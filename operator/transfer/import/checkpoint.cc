// A checkpoint's text, and the rules for trusting one.
#include "operator/transfer/import/checkpoint.h"

#include <fmt/format.h>

#include <algorithm>
#include <iomanip>
#include <sstream>

namespace guccho::transfer {

std::string Checkpoint::str() const {
  return fmt::format(R"({} {} {:d} "{}" {} {} {} {} "{}" "{}" {} {})", source, run, is_exact, position.history,
                     position.offset, db.value, last_write, settled_write, node, process,
                     seen.time_since_epoch().count(), as_of.time_since_epoch().count());
}

// A later version may append fields.
std::optional<Checkpoint> Checkpoint::parse(std::string_view text) {
  Checkpoint out;
  int64_t seen = 0;
  int64_t as_of = 0;
  std::istringstream in{std::string(text)};
  in >> out.source >> out.run >> out.is_exact >> std::quoted(out.position.history) >> out.position.offset >>
      out.db.value >> out.last_write >> out.settled_write >> std::quoted(out.node) >> std::quoted(out.process) >>
      seen >> as_of;
  out.seen = UnixMillis(Millis(seen));
  out.as_of = UnixMillis(Millis(as_of));
  return in ? std::optional(out) : std::nullopt;
}

std::vector<SlotsAt> checkpoints_in(const commands::SlotNotes& notes, const SlotSet& slots) {
  std::vector<SlotsAt> out;
  for (const commands::SlotNotes::Note& note : notes.notes()) {
    const std::optional<Checkpoint> checkpoint = Checkpoint::parse(note.text);
    if (checkpoint && note.slots.intersects(slots)) out.push_back({SlotSet(note.slots) &= slots, *checkpoint});
  }
  std::ranges::sort(out, {}, [](const SlotsAt& each) { return each.checkpoint.position.offset; });
  return out;
}

std::vector<SlotsAt> inherit_checkpoints(const commands::SlotNotes& stored, const SlotSet& owned,
                                         const IntakeMark& before, const IntakeMark& now) {
  std::vector<SlotsAt> out;
  for (const bool is_owned : {true, false}) {
    const SlotSet slots = SlotSet::where([&](Slot slot) { return owned.contains(slot) == is_owned; });
    for (SlotsAt& each : checkpoints_in(stored, slots)) {
      if (each.checkpoint.source != now.source) continue;
      each.checkpoint.is_exact &= is_owned && each.checkpoint.run == before.run;
      each.checkpoint.run = now.run;
      out.push_back(std::move(each));
    }
  }
  return out;
}

commands::SlotNotes merge_checkpoints(const commands::SlotNotes& remembered, const std::vector<Shard>& shards,
                                      const std::vector<std::vector<SlotsAt>>& inherited, bool goes_on_storing) {
  commands::SlotNotes out;
  const auto assign_inexact = [&](std::vector<SlotsAt> all) {
    for (SlotsAt& each : all) {
      each.checkpoint.is_exact = false;
      out.assign(each.slots, each.checkpoint.str());
    }
  };
  for (const std::vector<SlotsAt>& of_shard : inherited) assign_inexact(of_shard);
  assign_inexact(checkpoints_in(remembered, all_slots()));
  for (size_t i = 0; i < shards.size() && goes_on_storing; ++i) {
    for (const SlotsAt& each : inherited[i]) out.assign(SlotSet(each.slots) &= shards[i].slots, each.checkpoint.str());
  }
  return out;
}

SourceState SourceState::read(std::string_view info, UnixMillis now) {
  const auto text = [&](std::string_view field) { return std::string(info_field(info, field)); };
  SourceState out{.process = text("run_id"),
                  .is_replica = text("role") == "slave",
                  .position = {text("master_replid"), number_in(text("master_repl_offset"))},
                  .fork = {text("master_replid2"), number_in(text("second_repl_offset")) - 1},
                  .origin = origin_in_info(info)};
  // The uptime is a difference of whole seconds, so it may be one too high.
  if (const std::string uptime = text("uptime_in_seconds"); !uptime.empty())
    out.started_by = now - std::chrono::seconds(number_in(uptime) - 1);
  return out;
}

bool can_resume(const std::vector<SlotsAt>& copy, const SlotSet& slots, const SourceState& source) {
  SlotSet unknown = slots;
  for (const SlotsAt& each : copy) {
    const Position& at = each.checkpoint.position;
    const Position& first = copy.front().checkpoint.position;
    // Where INFO names no history, PSYNC itself checks the first checkpoint, and only that one.
    const bool is_in_stream = source.position.history.empty()
                                  ? at.history == first.history && at.offset == first.offset
                                  : at.history == source.position.history ||
                                        (at.history == source.fork.history && at.offset <= source.fork.offset);
    if (each.checkpoint.is_exact && is_in_stream) unknown -= each.slots;
  }
  return !copy.empty() && unknown.empty();
}

}  // namespace guccho::transfer
