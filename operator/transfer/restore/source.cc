// From the catalog to the data.
#include "operator/transfer/restore/source.h"

#include <fmt/format.h>

#include <ranges>

#include "operator/transfer/backups/chain_tips.h"
#include "operator/transfer/backups/lineage.h"
#include "operator/transfer/restore/contents.h"
#include "operator/transfer/restore/point_in_time.h"
#include "operator/transfer/restore/state_choice.h"
#include "operator/transfer/store/digest.h"

namespace guccho::transfer {
namespace {

Result<ChosenState> choose_for(Store& store, const RestoreSource& source, const RestoreOrder& order, const Run& run) {
  const Wish wish{.id = order.id, .cluster = order.cluster, .target = source.target};
  if (order.time) return choose_state(store, source.catalog, wish, *order.time);
  const Result<const Backup*> backup = choose(source.catalog, store, wish);
  if (!backup) return error_of(backup);
  const auto is_later = [&](const Backup& other) {
    return other.cluster == (*backup)->cluster && other.chain && outlasts(other, **backup);
  };
  if ((*backup)->is_base()) {
    run.progress.say("this is the base of an archive. --at latest also brings the writes after it");
  } else if ((*backup)->manifest && std::ranges::any_of(source.catalog.backups, is_later)) {
    run.progress.say("the archive has later writes than this backup. --at brings them");
  }
  return ChosenState{**backup};
}

Status take_files(RestoreSource& source, Result<Origin> origin, Store& store, const RestoreOrder& order) {
  if (origin) source.data = std::make_unique<Contents>(store, std::move(*origin), order);
  return status_of(origin);
}

Status take_backup(RestoreSource& source, Store& store, Cluster& cluster, const RestoreOrder& order, const Run& run) {
  const Status asked = repeat(run, [&](Attempt& attempt) {
    const Result<ClusterIdentity> identity = ask_identity(cluster, attempt.stop());
    if (identity) source.target = *identity;
    return status_of(identity);
  });
  const Result<ChosenState> state = asked ? choose_for(store, source, order, run) : error_of(asked);
  if (!state) return error_of(state);
  source.cluster = state->backup.cluster;
  source.time = state->time();
  if (!state->checkpoint)
    return take_files(source, origin_of_backup(state->backup, store, order.identity), store, order);
  source.data = std::make_unique<PointInTime>(store, state->backup, *state->checkpoint, order);
  return {};
}

}  // namespace

Result<RestoreSource> find_source(Store& store, Cluster& cluster, const RestoreOrder& order, const Run& run) {
  Result<Catalog> catalog = read_catalog_with_chains(store);
  if (!catalog) return error_of(catalog);
  RestoreSource out{.catalog = std::move(*catalog)};
  if (order.may_be_missing && out.catalog.backups.empty() && out.catalog.other.empty()) return out;
  const bool has_only_files = out.catalog.backups.empty() && order.id.empty() && !order.time;
  if (has_only_files && order.shifts_ttl)
    return fail(fmt::format("{} has no backup, so --shift-ttl does not know the time of its files", store.path_of("")));
  const Status taken = has_only_files ? take_files(out, origin_of_files(out.catalog.other, store, run), store, order)
                                      : take_backup(out, store, cluster, order, run);
  if (!taken) return error_of(taken);
  return out;
}

Status note_rollback(Store& store, const RestoreSource& source, uint64_t keys) {
  Rollback rollback{cluster_id_of(source.catalog.backups, source.target), source.target.nodes, keys};
  std::set<std::pair<std::string, std::string>> seen;  // the clusters and series with a newer backup
  for (const Backup& backup : std::views::reverse(source.catalog.backups)) {
    if (!backup.manifest || (backup.cluster != source.cluster && backup.cluster != rollback.cluster)) continue;
    const bool is_last = seen.emplace(backup.cluster, backup.manifest->series).second;
    rollback.keys_given_up = backup.keys_at_stake();
    if ((!is_last && backup.hold.empty()) || !is_sharp_fall(rollback.keys_given_up, keys)) continue;
    const std::string text = print_rollback(rollback);
    const std::string name = backup.name_of(fmt::format("{}{:.16}.json", kRollbackPrefix, sha256_of(text)));
    if (Status written = write_whole_file(store, name, text); !written) return written;
  }
  return {};
}

}  // namespace guccho::transfer
