// The backups of a place: listing, checking and removing them.
#pragma once

#include <optional>

#include "operator/transfer/attempt.h"
#include "operator/transfer/backups/manifest.h"
#include "operator/transfer/keys/key_sink.h"
#include "operator/transfer/store/store.h"

namespace guccho::transfer {

struct Backup {
  std::string folder;  // its ID; empty when the place is the backup's own folder
  std::vector<StoredFile> files;
  bool has_manifest = false;
  std::optional<Manifest> manifest = std::nullopt;
  // Why it is not whole, as far as a listing shows. Empty: each file of the manifest is there, with its size.
  std::string problem = {};
  UnixMillis time{};  // of the cut; without a manifest, of the newest file

  std::string id() const { return folder.empty() && manifest ? manifest->id : folder; }
  std::string name_of(std::string_view file) const { return (folder.empty() ? "" : folder + "/") + std::string(file); }
};

struct Catalog {
  std::vector<Backup> backups;    // the oldest first
  std::vector<StoredFile> other;  // files that belong to none
};

// A manifest that cannot be fetched fails the listing, so that no older backup passes for the newest.
Result<Catalog> read_catalog(Store& store);
// The one with this ID. For an empty ID the newest that was finished, also when it is damaged.
Result<const Backup*> choose(const Catalog& catalog, const Store& store, const std::string& id);

// An RDB file, and the part of it that counts.
struct Input {
  StoredFile file;
  std::optional<BackupFile> promised = std::nullopt;  // by a manifest
  SlotSet slots() const;
};
Result<std::vector<Input>> inputs_of(const Backup& backup, const Store& store);
// Reads it all, and holds it to its checksums and to the manifest. Progress is in bytes.
Status read_input(Store& store, const Input& input, KeySink& sink, const Run& run);
Status verify(Store& store, const Backup& backup, const Run& run);

struct PruneOrder {
  size_t keep = 0;  // the newest backups of the series
  std::string series = {};
  std::string id = {};  // instead: this backup alone
};
// Removes nothing unless a backup that stays passes verify(). Returns the removed IDs.
Result<std::vector<std::string>> prune(Store& store, const PruneOrder& order, const Run& run);

}  // namespace guccho::transfer
