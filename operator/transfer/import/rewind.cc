// Histories and offsets decide first. Where they prove nothing, the number of keys decides.
#include "operator/transfer/import/rewind.h"

#include <fmt/format.h>

#include <algorithm>
#include <set>

#include "node/base/crc.h"

namespace guccho::transfer {
namespace {

// From the best to the worst.
enum class Lineage : uint8_t {
  kProven,     // the source's stream has every write of the copy
  kExplained,  // a failover, a reshard or an expired backlog accounts for the difference
  kUnrelated,
  kBehind,
};

Lineage lineage_of(const Checkpoint& copy, const SourceState& source) {
  const std::string& history = copy.position.history;
  if (history == Position().history || source.position.history.empty()) return Lineage::kExplained;
  const bool is_further = source.position.offset >= copy.last_write;
  if (history == source.position.history) return is_further ? Lineage::kProven : Lineage::kBehind;
  const bool is_other_node = copy.node != source.node;
  if (is_other_node && std::ranges::count(source.owners, copy.node) != 0) return Lineage::kExplained;
  // A process that ran beside the followed one has not come back from a file since.
  const bool was_running = source.started_by < copy.seen;
  if (history == source.fork.history) {
    if (source.fork.offset >= copy.last_write) return Lineage::kProven;
    return was_running && source.fork.offset >= copy.settled_write ? Lineage::kExplained : Lineage::kBehind;
  }
  // A primary takes a new replication ID when it frees its backlog.
  const bool is_same_primary = !copy.process.empty() && copy.process == source.process && !source.is_replica;
  return (is_same_primary && is_further) || (is_other_node && was_running) ? Lineage::kExplained : Lineage::kUnrelated;
}

bool has_too_few_keys(const HeldCopy& copy, const OfferedKeys& offered) {
  constexpr uint64_t kFew = 100;  // a small data set changes by more than half in ordinary use
  // The run that halted may have seen a rewind, and could not leave its checkpoints.
  if (copy.is_halted && copy.checkpoints.empty()) return offered.in_slots < copy.keys;
  return offered.in_all == 0 || copy.keys > 2 * offered.in_slots + kFew;
}

std::string rewind_name(const HeldCopy& copy, const SourceState& source) {
  std::set<std::string> facts = {fmt::format("{} {} {}", source.node, source.process, copy.keys)};
  for (const SlotsAt& each : copy.checkpoints) {
    if (copy.are_checkpoints_stored) facts.insert(std::to_string(each.checkpoint.seen.time_since_epoch().count()));
  }
  uint64_t hash = 0;
  for (const std::string& fact : facts) hash = crc64(hash, fact);
  // The letter keeps YAML from reading a number, and separates names in a row.
  return fmt::format("r{:08x}", static_cast<uint32_t>(hash));
}

}  // namespace

std::optional<Rewind> find_rewind(const HeldCopy& copy, const SourceState& source, std::optional<OfferedKeys> offered) {
  if (copy.keys == 0) return std::nullopt;
  Lineage worst = copy.checkpoints.empty() ? Lineage::kExplained : Lineage::kProven;
  for (const SlotsAt& each : copy.checkpoints) worst = std::max(worst, lineage_of(each.checkpoint, source));
  const auto because = [&](std::string reason) { return Rewind{std::move(reason), rewind_name(copy, source)}; };
  if (worst == Lineage::kBehind) return because("went back in time: it lacks writes that the copy has");
  if (worst == Lineage::kUnrelated)
    return because("was restarted or replaced, and cannot show that it has the writes that the copy has");
  if (worst == Lineage::kProven || !offered || !has_too_few_keys(copy, *offered)) return std::nullopt;
  return because(fmt::format("has {} keys in slots where the copy has {}", offered->in_slots, copy.keys));
}

bool is_accepted(const Rewind& rewind, std::string_view accepted) {
  return accepted.contains(rewind.name);
}

}  // namespace guccho::transfer
