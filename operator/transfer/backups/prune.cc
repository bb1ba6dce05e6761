// The order of the steps: verify, then remove and store the holds from the oldest backup on.
#include "operator/transfer/backups/prune.h"

#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "operator/transfer/backups/chain.h"
#include "operator/transfer/backups/chain_tips.h"
#include "operator/transfer/backups/lineage.h"

namespace guccho::transfer {
namespace {

// The manifest goes first, so that a break leaves nothing that passes for a backup. The snapshots go last, so
// that a later pruning still finds the segments.
Status remove_backup(Store& store, const Backup& backup, const Run& run) {
  Status status = store.remove(backup.name_of(kManifestName));
  if (status && (!backup.manifest || backup.is_base())) status = remove_segments(store, backup, run);
  for (const StoredFile& file : backup.files) status = status ? store.remove(file.name) : status;
  return status;
}

// A hold must outlast the backups that show its reason.
Status store_hold(Store& store, const Backup& backup) {
  if (backup.find(kHoldName) != nullptr) return {};
  return write_whole_file(store, backup.name_of(kHoldName), backup.hold + "\n");
}

// A backup that fails is no longer whole.
bool passes_verify(Store& store, Backup& backup, const Run& run) {
  Status verified = verify(store, backup, run);
  // A held chain may have its keys only in its segments.
  if (verified && !backup.hold.empty()) verified = verify_chain(store, backup, {}, run);
  if (!verified) run.progress.say(backup.problem = verified.error().text);
  return verified.has_value();
}

using Doomed = Result<RetentionPlan>;

Doomed choose_by_id(Store& store, Catalog& catalog, const std::string& id, UnixMillis now, const Run& run) {
  const auto named = std::ranges::find(catalog.backups, id, &Backup::folder);
  if (named == catalog.backups.end()) {
    run.progress.say(fmt::format("{} has no backup '{}'", store.path_of(""), id));
    return {};
  }
  const bool is_recent = now - named->last_stored < kLiveChainSilence;
  if (is_recent && is_live(*named, catalog.backups))
    return fail("an archiver may still write that chain. Stop it, or wait five minutes if it has been killed");
  const auto replaces_it = [&](Backup& other) {
    return &other != &*named && other.has_manifest && passes_verify(store, other, run);
  };
  if (named->has_manifest && std::ranges::none_of(std::views::reverse(catalog.backups), replaces_it)) {
    return fail("no good backup would stay");
  }
  return RetentionPlan{.expired = {&*named}};
}

// A held backup that fails its check passes its hold to the one before it, which changes the plan.
Doomed choose_by_retention(Store& store, Catalog& catalog, const Retention& retention, const Run& run) {
  for (;;) {
    assign_holds(catalog.backups);
    RetentionPlan plan = plan_retention(catalog.backups, retention);
    const auto bad =
        std::ranges::find_if_not(plan.replacements, [&](Backup* each) { return passes_verify(store, *each, run); });
    if (bad == plan.replacements.end()) return plan;
    if (*bad == plan.replacements.back()) return fail("the newest backup is damaged: " + (*bad)->problem);
  }
}

Result<std::string> cluster_to_prune(const Catalog& catalog, const PruneOrder& order) {
  if (!order.id.empty()) {
    const Backup* named = find_backup(catalog, order.id);
    return named != nullptr ? named->cluster : "";
  }
  const std::string& given = order.retention.cluster;
  if (given.empty()) return only_cluster_of(catalog.backups, order.retention.series, order.adopts);
  if (std::ranges::count(catalog.backups, given, &Backup::cluster) != 0) return given;
  return fail(fmt::format("the cluster '{}' has no backup there", given));
}

void adopt_old_backups(Catalog& catalog, const Retention& retention) {
  for (Backup& backup : catalog.backups) {
    if (backup.manifest && backup.manifest->cluster.empty() && backup.manifest->series == retention.series) {
      backup.cluster = retention.cluster;
    }
  }
}

// Only later backups show the reason for a hold. So the older ones go first, which makes room in a full store.
Status remove_in_order(Store& store, const Catalog& catalog, const RetentionPlan& plan, const std::string& cluster,
                       const Run& run) {
  for (const Backup& backup : catalog.backups) {
    Status status;
    if (std::ranges::count(plan.expired, &backup) != 0) {
      status = remove_backup(store, backup, run);
    } else if (!backup.hold.empty() && backup.cluster == cluster) {
      status = store_hold(store, backup);
    }
    if (!status) return status;
  }
  return {};
}

Pruned summary_of(const Catalog& catalog, const RetentionPlan& plan, const PruneOrder& order,
                  const std::string& cluster) {
  Pruned out;
  for (const Backup* backup : plan.expired) out.removed.push_back(backup->folder);
  for (const auto& [base, reason] : plan.spared) out.spared.emplace_back(base->id(), reason);
  for (const Backup& backup : std::views::reverse(catalog.backups)) {
    if (!backup.hold.empty() && backup.cluster == cluster && backup.folder != order.id)
      out.held.emplace_back(backup.id(), backup.hold);
    if (!order.id.empty() || !backup.manifest) continue;
    if (backup.cluster != cluster || backup.manifest->series != order.retention.series)
      ++out.left_out[{backup.cluster, backup.manifest->series}];
  }
  return out;
}

}  // namespace

Result<Pruned> prune(Store& store, const PruneOrder& order, UnixMillis now, const Run& run) {
  const auto refuse = [&](const Error& why) {
    return fail(fmt::format("{}: nothing was removed, since {}", store.path_of(""), why.text));
  };
  Result<Catalog> catalog = read_catalog_with_chains(store);
  if (!catalog) return error_of(catalog);
  const Result<std::string> cluster = cluster_to_prune(*catalog, order);
  if (!cluster) return refuse(cluster.error());
  Retention retention = order.retention;
  retention.cluster = *cluster;
  if (order.adopts) adopt_old_backups(*catalog, retention);
  const Doomed doomed = order.id.empty() ? choose_by_retention(store, *catalog, retention, run)
                                         : choose_by_id(store, *catalog, order.id, now, run);
  if (run.stop.stop_requested()) return refuse({"a signal stopped the program"});
  if (!doomed) return refuse(doomed.error());

  Pruned out = summary_of(*catalog, *doomed, order, *cluster);
  if (order.is_dry_run) return out;
  Status status = remove_in_order(store, *catalog, *doomed, *cluster, run);
  for (const std::string& name : leftover_files(catalog->backups, *cluster, now)) {
    const Backup& owner = *find_backup(*catalog, name.substr(0, name.find('/')));
    if (status && !owner.has_manifest) status = remove_segments(store, owner, run);
    if (status) status = store.remove(name);
  }
  if (!status) return error_of(status);
  return out;
}

}  // namespace guccho::transfer
