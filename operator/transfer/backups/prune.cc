// Which backups go, and in which order their files go.
#include <fmt/format.h>

#include <algorithm>
#include <ranges>

#include "node/base/clock.h"
#include "operator/transfer/backups/catalog.h"

namespace guccho::transfer {
namespace {

// A younger file may belong to a backup that still runs.
constexpr std::chrono::hours kLeftoverAge{24};

bool is_leftover(const Backup& backup, const StoredFile& file) {
  if (wall_now() - std::max(file.modified, backup.time) < kLeftoverAge) return false;
  if (!backup.manifest) return !backup.has_manifest;
  const auto is_it = [&](const BackupFile& promised) { return backup.name_of(promised.name) == file.name; };
  return file.name != backup.name_of(kManifestName) && std::ranges::none_of(backup.manifest->files, is_it);
}

// The manifest goes first, so that a break leaves nothing that passes for a backup.
Status remove_backup(Store& store, const Backup& backup) {
  Status status = store.remove(backup.name_of(kManifestName));
  for (const StoredFile& file : backup.files) status = status ? store.remove(file.name) : status;
  return status;
}

struct Choice {
  std::vector<const Backup*> stay;  // the newest first
  std::vector<const Backup*> go;
};

Choice choose_by(const PruneOrder& order, const Catalog& catalog) {
  Choice out;
  size_t whole = 0;
  for (const Backup& backup : std::views::reverse(catalog.backups)) {
    if (backup.folder.empty()) continue;
    if (!order.id.empty()) {
      (backup.folder == order.id ? out.go : out.stay).push_back(&backup);
    } else if (backup.manifest && backup.manifest->series == order.series) {
      (whole < order.keep ? out.stay : out.go).push_back(&backup);
      whole += backup.problem.empty() ? 1 : 0;
    }
  }
  return out;
}

}  // namespace

Result<std::vector<std::string>> prune(Store& store, const PruneOrder& order, const Run& run) {
  const Result<Catalog> catalog = read_catalog(store);
  if (!catalog) return error_of(catalog);
  const Choice choice = choose_by(order, *catalog);
  const auto is_good = [&](const Backup* backup) {
    const Status verified = backup->has_manifest ? verify(store, *backup, run) : Status();
    if (!verified) run.progress.say(verified.error().text);
    return verified && backup->has_manifest;
  };
  if (std::ranges::any_of(choice.go, &Backup::has_manifest) && std::ranges::none_of(choice.stay, is_good)) {
    return fail(fmt::format("{}: nothing was removed, since no good backup would stay", store.path_of("")));
  }
  std::vector<std::string> removed;
  for (const Backup* backup : std::views::reverse(choice.go)) {
    if (const Status gone = remove_backup(store, *backup); !gone) return error_of(gone);
    removed.push_back(backup->folder);
  }
  for (const Backup& backup : catalog->backups) {
    for (const StoredFile& file : backup.files) {
      const Status gone = !backup.folder.empty() && is_leftover(backup, file) ? store.remove(file.name) : Status();
      if (!gone) return error_of(gone);
    }
  }
  return removed;
}

}  // namespace guccho::transfer
