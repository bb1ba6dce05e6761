// The backups of a place: listing, choosing and checking them.
#pragma once

#include <optional>

#include "operator/transfer/attempt.h"
#include "operator/transfer/backups/log_place.h"
#include "operator/transfer/backups/rollback.h"
#include "operator/transfer/keys/key_sink.h"
#include "operator/transfer/store/store.h"

namespace guccho::transfer {

// A file of this name in a backup's folder keeps the backup from pruning.
inline constexpr std::string_view kHoldName = "held";

// A segment that no other one follows. A chain has several if two archivers have continued it.
struct ChainTip {
  std::string last_segment = {};  // empty: the chain is only its base
  Coverage coverage = {};
  LogPlace place = {};
  UnixMillis stored{};     // by the store's clock
  bool is_closed = false;  // its archiver has said that it stops here
};

struct Backup {
  std::string folder;  // its ID; empty when the place is the backup's own folder
  std::vector<StoredFile> files;
  bool has_manifest = false;
  std::optional<Manifest> manifest = std::nullopt;
  // Why it is not whole, as far as a listing shows. Empty: each file of the manifest is there, with its size.
  std::string problem = {};
  UnixMillis time{};                             // of the cut; without a manifest, of the newest file
  bool is_unreadable = false;                    // the store does not hand its manifest out
  std::string cluster = {};                      // empty without a manifest; derived for a backup of 0.2.0
  std::string hold = {};                         // why only a person may remove it; empty: it is not held
  std::optional<ChainTip> chain = std::nullopt;  // of a base: the newest tip; see read_catalog_with_chains()
  std::vector<ChainTip> branches = {};           // the other tips
  std::string chain_problem = {};                // why the end of its chain cannot be read
  UnixMillis last_stored{};                      // of its manifest or its last segment, by the store's clock
  std::vector<Rollback> rollbacks = {};

  bool is_whole() const { return manifest && problem.empty(); }
  bool is_base() const { return manifest && manifest->is_base; }
  // It has a manifest. For a chain: its keys at its end, or before a loss within it.
  uint64_t keys_at_stake() const;
  // The newest first.
  std::vector<const ChainTip*> tips() const;
  // Of all tips.
  Windows windows() const;
  const StoredFile* find(std::string_view file) const;
  std::string id() const { return folder.empty() && manifest ? manifest->id : folder; }
  std::string name_of(std::string_view file) const { return (folder.empty() ? "" : folder + "/") + std::string(file); }
};

struct Catalog {
  std::vector<Backup> backups;    // the oldest first
  std::vector<StoredFile> other;  // files that belong to none
};

Result<Catalog> read_catalog(Store& store);
// Null: the place has no backup with this ID.
const Backup* find_backup(const Catalog& catalog, const std::string& id);

struct Wish {
  std::string id = {};  // empty: the newest
  std::string cluster = {};
  ClusterIdentity target = {};  // the cluster that is to get the backup
  bool is_for_restore = true;   // false: the newest of the place will do, whatever its cluster and its keys
  bool follows_log = false;     // the newest state counts, which may be the end of a chain
};
// The newest is the newest that was finished, also when it is damaged. An unclear choice is an error.
Result<const Backup*> choose(const Catalog& catalog, const Store& store, const Wish& wish);

// An RDB file, and the part of it that counts.
struct Input {
  StoredFile file;
  std::optional<BackupFile> promised = std::nullopt;  // by a manifest
  Packing packing = {};
  AgeIdentity identity = {};
  SlotSet slots() const;
};
Result<std::vector<Input>> inputs_of(const Backup& backup, const Store& store, const AgeIdentity& identity = {});
// Reads it all, and holds it to its checksums and to the manifest. Progress is in bytes.
Status read_input(Store& store, const Input& input, KeySink& sink, const Run& run);
// Without its identity, an encrypted file is only held to its SHA-256.
Status verify(Store& store, const Backup& backup, const Run& run, const AgeIdentity& identity = {});

}  // namespace guccho::transfer
