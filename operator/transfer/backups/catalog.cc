// From a listing to backups, and reading their files.
#include "operator/transfer/backups/catalog.h"

#include <fmt/format.h>

#include <algorithm>
#include <map>

#include "operator/transfer/backups/lineage.h"
#include "operator/transfer/client/topology.h"
#include "operator/transfer/store/digest.h"

namespace guccho::transfer {
namespace {

constexpr uint64_t kLongestManifest = uint64_t{16} << 20;

// The files that this reads only add to a backup, so their damage is no error.
std::string read_note(Store& store, const StoredFile* stored) {
  std::string text;
  const bool is_read = stored != nullptr && stored->size <= kLongestManifest &&
                       store.read(*stored, [&](std::string_view bytes) { return text += bytes, Status(); });
  return is_read ? text : "";
}

void read_notes(Store& store, Backup& backup) {
  if (Result<ChainEnd> end = parse_chain_end(read_note(store, backup.find(kChainEndName))); end && backup.is_base())
    backup.chain = {.last_segment = end->last_segment, .coverage = std::move(end->coverage), .is_closed = true};
  for (const StoredFile& file : backup.files) {
    if (!file.name.starts_with(backup.name_of(kRollbackPrefix))) continue;
    if (const std::optional<Rollback> rollback = parse_rollback(read_note(store, &file)))
      backup.rollbacks.push_back(*rollback);
  }
}

Status read_stored(Store& store, const Input& input, const Run& run, const TakeBytes& take) {
  Sha256 digest;
  Status read = store.read(input.file, [&](std::string_view bytes) -> Status {
    if (run.stop.stop_requested()) return fail(std::string(kStopped));
    if (input.promised) digest.add(bytes);
    run.progress.add(bytes.size());
    return take ? take(bytes) : Status();
  });
  if (!read || !input.promised || digest.finish() == input.promised->sha256) return read;
  return fail(store.path_of(input.file.name) + ": its SHA-256 is not the manifest's");
}

void look_into(Store& store, Backup& backup) {
  backup.time = std::ranges::max(backup.files, {}, &StoredFile::modified).modified;
  const StoredFile* stored = backup.find(kManifestName);
  backup.has_manifest = stored != nullptr;
  backup.problem = "it has no manifest: it is being written, or it was broken off";
  if (stored == nullptr) return;
  std::string text;
  if (stored->size <= kLongestManifest) {
    if (Status read = store.read(*stored, [&](std::string_view bytes) { return text += bytes, Status(); }); !read) {
      backup.is_unreadable = true;
      backup.problem = read.error().text;
      return;
    }
  }
  Result<Manifest> manifest = parse_manifest(text);
  backup.problem = manifest ? "" : fmt::format("{}: {}", kManifestName, manifest.error().text);
  if (!manifest) return;
  for (const BackupFile& promised : manifest->files) {
    const StoredFile* file = backup.find(promised.name);
    if (file == nullptr) backup.problem = promised.name + " is missing";
    if (file != nullptr && file->size != promised.bytes) {
      backup.problem = fmt::format("{} has {} bytes instead of {}", promised.name, file->size, promised.bytes);
    }
  }
  backup.time = manifest->time;
  backup.manifest = std::move(*manifest);
  backup.last_stored = stored->modified;
  read_notes(store, backup);
}

}  // namespace

const StoredFile* Backup::find(std::string_view file) const {
  const auto found = std::ranges::find(files, name_of(file), &StoredFile::name);
  return found != files.end() ? &*found : nullptr;
}

std::vector<const ChainTip*> Backup::tips() const {
  std::vector<const ChainTip*> out;
  if (chain) out.push_back(&*chain);
  for (const ChainTip& branch : branches) out.push_back(&branch);
  return out;
}

uint64_t Backup::keys_at_stake() const {
  uint64_t most = chain ? 0 : manifest->keys();
  for (const ChainTip* tip : tips()) most = std::max({most, tip->coverage.keys, tip->coverage.lost_keys});
  return most;
}

Windows Backup::windows() const {
  Windows all;
  for (const ChainTip* tip : tips()) all.insert(all.end(), tip->coverage.windows.begin(), tip->coverage.windows.end());
  return merge_windows(std::move(all));
}

Result<Catalog> read_catalog(Store& store) {
  Result<std::vector<StoredFile>> files = store.list();
  if (!files) return error_of(files);
  Catalog out;
  std::map<std::string, std::vector<StoredFile>> folders;
  for (StoredFile& file : *files) {
    const size_t begin = file.name.find('/') + 1;
    const std::string_view name = std::string_view(file.name).substr(begin);
    const bool is_ours = name.starts_with(kManifestName) || name.starts_with(kChainEndName) || name == kHoldName ||
                         name.starts_with(kRollbackPrefix) || is_shard_file(name);
    (is_ours ? folders[file.name.substr(0, begin == 0 ? 0 : begin - 1)] : out.other).push_back(std::move(file));
  }
  for (auto& [folder, own] : folders) {
    look_into(store, out.backups.emplace_back(Backup{.folder = folder, .files = std::move(own)}));
  }
  std::ranges::stable_sort(out.backups, {}, [](const Backup& backup) {
    return std::pair(backup.manifest ? backup.manifest->sequence : backup.time.time_since_epoch().count(), backup.time);
  });
  assign_clusters(out.backups);
  assign_holds(out.backups);
  return out;
}

const Backup* find_backup(const Catalog& catalog, const std::string& id) {
  const auto found = std::ranges::find(catalog.backups, id, &Backup::id);
  return found != catalog.backups.end() ? &*found : nullptr;
}

SlotSet Input::slots() const {
  return promised ? promised->slots : all_slots();
}

Result<std::vector<Input>> inputs_of(const Backup& backup, const Store& store, const AgeIdentity& identity) {
  if (!backup.manifest || !backup.problem.empty())
    return fail(fmt::format("{}: {}", store.path_of(backup.folder), backup.problem));
  std::vector<Input> out;
  out.reserve(backup.manifest->files.size());
  for (const BackupFile& promised : backup.manifest->files)
    out.push_back({*backup.find(promised.name), promised, backup.manifest->packing, identity});
  return out;
}

Status read_input(Store& store, const Input& input, KeySink& sink, const Run& run) {
  const std::string path = store.path_of(input.file.name);
  RdbInput rdb(path, sink, input.packing.is_plain() ? input.file.size : UINT64_MAX);
  const GiveBytes give = [&](const TakeBytes& take) { return read_stored(store, input, run, take); };
  Status status = unpack(path, input.packing, input.identity, give, std::bind_front(&RdbInput::feed, &rdb));
  if (status) status = rdb.finish();
  if (!status || !input.promised || !sink.takes_exactly(input.promised->slots)) return status;
  if (sink.keys() == input.promised->keys) return {};
  return fail(fmt::format("{}: it has {} keys in its slots, and the manifest says {}", path, sink.keys(),
                          input.promised->keys));
}

Status verify(Store& store, const Backup& backup, const Run& run, const AgeIdentity& identity) {
  const Result<std::vector<Input>> inputs = inputs_of(backup, store, identity);
  if (!inputs) return error_of(inputs);
  run.progress.begin("verifying", Progress::Unit::kBytes, 0);
  for (const Input& input : *inputs) run.progress.expect_more(input.file.size);
  for (const Input& input : *inputs) {
    Census census(input.slots());
    Status read =
        identity.can_unpack(input.packing) ? read_input(store, input, census, run) : read_stored(store, input, run, {});
    if (!read) return read;
  }
  return {};
}

}  // namespace guccho::transfer
