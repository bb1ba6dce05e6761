// The windows find the candidates, and the log decides whether they mean the same moment.
#include "operator/transfer/restore/state_choice.h"

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <algorithm>
#include <ranges>

#include "operator/transfer/backups/lineage.h"

namespace guccho::transfer {
namespace {

struct Branch {
  const Backup* base;
  const ChainTip* tip;

  // For --id. A branch other than the newest has the beginning of its last segment's hash.
  std::string id() const {
    const std::string& name = tip->last_segment;
    return tip == &*base->chain ? base->id() : fmt::format("{}_{:.8}", base->id(), name.substr(name.find('.') + 1));
  }
};

struct Candidate {
  Branch branch;
  FoundCheckpoint found;
};

std::vector<Branch> branches_of(const Catalog& catalog) {
  std::vector<Branch> out;
  for (const Backup& base : catalog.backups) {
    for (const ChainTip* tip : base.tips()) out.push_back({&base, tip});
  }
  return out;
}

std::unexpected<Error> outside_of_windows(const Catalog& chains, const Store& store, UnixMillis time) {
  std::optional<UnixMillis> before;
  std::optional<UnixMillis> after;
  std::string problem;
  for (const Backup& base : chains.backups) {
    if (!base.manifest) problem = fmt::format("{}: {}", store.path_of(base.folder), base.problem);
    if (!base.chain_problem.empty()) problem = base.chain_problem;
    for (const auto& [first, last] : base.windows()) {
      if (last < time) before = std::max(before.value_or(last), last);
      if (first > time) after = std::min(after.value_or(first), first);
    }
  }
  std::string text = fmt::format("{}: {} is outside of the archive's windows", store.path_of(""), time_text(time));
  if (before) text += ". The last checkpoint before it is of " + time_text(*before);
  if (after) text += ". The first checkpoint after it is of " + time_text(*after);
  if (before && !after && time - *before < Millis(70'000))
    text += ". An idle cluster stores its checkpoints only once a minute";
  return fail(problem.empty() ? text : text + ". A chain cannot be read: " + problem);
}

Result<Candidate> search(Store& store, const Branch& branch, UnixMillis time) {
  if (!branch.base->is_whole()) return error_of(inputs_of(*branch.base, store));
  Result<FoundCheckpoint> found = find_checkpoint(store, *branch.base, *branch.tip, time);
  if (!found) return error_of(found);
  return Candidate{branch, std::move(*found)};
}

Result<ChosenState> state_of(const Result<Candidate>& candidate) {
  if (!candidate) return error_of(candidate);
  return ChosenState{*candidate->branch.base, candidate->found};
}

Result<ChosenState> last_state_of(Store& store, const Backup& backup, const ChainTip* tip) {
  if (!backup.is_whole()) return error_of(inputs_of(backup, store));
  if (!backup.chain_problem.empty()) return fail(backup.chain_problem);
  return tip != nullptr ? state_of(search(store, {&backup, tip}, tip->coverage.newest)) : ChosenState{backup};
}

Result<ChosenState> choose_latest(Store& store, const Catalog& catalog, Wish wish) {
  wish.follows_log = true;
  const Result<const Backup*> chosen = choose(catalog, store, wish);
  if (!chosen) return error_of(chosen);
  const Backup& newest = **chosen;
  for (const Backup& other : catalog.backups) {
    if (!newest.manifest || !other.is_base() || other.cluster != newest.cluster || &other == &newest) continue;
    if (other.last_stored < newest.find(kManifestName)->modified) continue;
    // A chain that has grown since may have a later state.
    if (!other.chain_problem.empty() && (!newest.is_base() || other.last_stored >= newest.last_stored))
      return fail(other.chain_problem);
    if (!are_strangers(*other.manifest, *newest.manifest)) continue;
    return fail(fmt::format("{}: two clusters have used the ID {} at the same time, so name '{}' or '{}' with --id",
                            store.path_of(""), newest.cluster, other.id(), newest.id()));
  }
  return last_state_of(store, newest, newest.chain ? &*newest.chain : nullptr);
}

// With right clocks, the spans of two chains around one time overlap in the log.
bool are_same_moment(const FoundCheckpoint& one, const FoundCheckpoint& other) {
  const std::partial_ordering ahead = order_in_log(one.place, other.next.value_or(other.place));
  const std::partial_ordering behind = order_in_log(other.place, one.next.value_or(one.place));
  const auto fits = [](std::partial_ordering order, bool has_next) {
    return std::is_lteq(order) || (!has_next && std::is_gt(order));
  };
  return fits(ahead, other.next.has_value()) && fits(behind, one.next.has_value());
}

std::unexpected<Error> two_moments(const Store& store, UnixMillis time, const Candidate& one, const Candidate& other) {
  const auto describe = [](const Candidate& each, const Candidate& beside) {
    const std::partial_ordering order = order_in_log(each.found.place, beside.found.place);
    return fmt::format("'{}' ({} keys{})", each.branch.id(), each.found.moment.keys(),
                       std::is_lt(order)   ? ", the earlier moment"
                       : std::is_gt(order) ? ", the later moment"
                                           : "");
  };
  return fail(fmt::format("{}: {} fits two moments, as after a step of a clock. Add --id with the chain {} or {}",
                          store.path_of(""), time_text(time), describe(one, other), describe(other, one)));
}

// A damaged chain is passed over if another one has the time. Of equal checkpoints, the newest base has the shortest
// log.
Result<ChosenState> choose_moment(Store& store, const std::vector<Branch>& branches, UnixMillis time) {
  std::vector<Candidate> candidates;
  Status damage;
  for (const Branch& branch : std::views::reverse(branches)) {
    Result<Candidate> next = search(store, branch, time);
    if (!next) {
      damage = error_of(next);
      continue;
    }
    for (const Candidate& each : candidates) {
      if (!are_same_moment(each.found, next->found)) return two_moments(store, time, *next, each);
    }
    candidates.push_back(std::move(*next));
  }
  if (candidates.empty()) return error_of(damage);
  const auto is_worse = [](const Candidate& one, const Candidate& other) {
    if (one.found.time() != other.found.time()) return one.found.time() < other.found.time();
    return std::is_gt(order_in_log(one.found.place, other.found.place));
  };
  return state_of(*std::ranges::max_element(candidates, is_worse));
}

// The clusters that the user may mean: those with the time, and those that ran beside one of them before it.
std::set<std::string> clusters_at(const Catalog& chains, const std::vector<Branch>& with_time, UnixMillis time) {
  const Backup& first = *std::ranges::find(chains.backups, with_time.front().base->cluster, &Backup::cluster);
  std::set<std::string> out;
  for (const Branch& branch : with_time) out.insert(branch.base->cluster);
  for (const Backup& base : chains.backups) {
    if (base.chain && base.time <= time && base.chain->coverage.newest >= first.time) out.insert(base.cluster);
  }
  return out;
}

Result<ChosenState> choose_by_time(Store& store, Catalog catalog, const Wish& wish, UnixMillis time) {
  const std::string own = cluster_id_of(catalog.backups, wish.target);
  // A damaged manifest may be that of a base.
  std::erase_if(catalog.backups, [&](const Backup& backup) {
    if (!backup.manifest) return !backup.has_manifest;
    return !backup.is_base() || (!wish.cluster.empty() && backup.cluster != wish.cluster);
  });
  if (catalog.backups.empty()) {
    return fail(fmt::format("{} has no continuous archive{}{}. `guccho backup --follow` keeps one", store.path_of(""),
                            wish.cluster.empty() ? "" : " of the cluster ", wish.cluster));
  }
  // Another cluster's window must not fill a gap in the target's own archive.
  const auto first_own = std::ranges::find(catalog.backups, own, &Backup::cluster);
  if (!own.empty() && first_own != catalog.backups.end() && first_own->time <= time)
    std::erase_if(catalog.backups, [&](const Backup& base) { return base.manifest && base.cluster != own; });
  std::vector<Branch> branches = branches_of(catalog);
  std::erase_if(branches, [&](const Branch& branch) { return !branch.tip->coverage.contains(time); });
  if (branches.empty()) return outside_of_windows(catalog, store, time);
  const std::set<std::string> clusters = clusters_at(catalog, branches, time);
  if (clusters.size() == 1) return choose_moment(store, branches, time);
  return fail(
      fmt::format("{}: several clusters were archived there side by side, so name one with --cluster-id: {}. "
                  "Or name a chain with --id: '{}' of {} has that time",
                  store.path_of(""), fmt::join(clusters, ", "), branches.back().id(), branches.back().base->cluster));
}

Result<ChosenState> choose_in_named(Store& store, const Catalog& catalog, Wish wish, UnixMillis time) {
  std::vector<Branch> branches = branches_of(catalog);
  const auto named = std::ranges::find(branches, wish.id, &Branch::id);
  const ChainTip* tip = named != branches.end() ? named->tip : nullptr;
  if (tip != nullptr) wish.id = named->base->id();
  const Result<const Backup*> backup = choose(catalog, store, wish);
  if (!backup) return error_of(backup);
  if (time == kLatestState || !(*backup)->is_whole()) return last_state_of(store, **backup, tip);
  if (!(*backup)->is_base())
    return fail(fmt::format("{} is a backup without later writes, so leave --at out", store.path_of(wish.id)));
  if (tip != nullptr && tip->coverage.contains(time)) return state_of(search(store, *named, time));
  std::erase_if(branches,
                [&](const Branch& each) { return each.base != *backup || !each.tip->coverage.contains(time); });
  return branches.empty() ? outside_of_windows({{**backup}, {}}, store, time) : choose_moment(store, branches, time);
}

}  // namespace

Result<ChosenState> choose_state(Store& store, Catalog catalog, Wish wish, UnixMillis time) {
  if (!wish.id.empty()) return choose_in_named(store, catalog, std::move(wish), time);
  if (time == kLatestState) return choose_latest(store, catalog, std::move(wish));
  return choose_by_time(store, std::move(catalog), wish, time);
}

}  // namespace guccho::transfer
