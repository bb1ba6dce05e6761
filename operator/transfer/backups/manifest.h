// The file that makes a folder of RDB files a backup. docs/backup.md has the format.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "node/base/result.h"
#include "node/base/time.h"
#include "node/slots/slots.h"
#include "operator/transfer/client/kinship.h"
#include "operator/transfer/store/packing.h"

namespace guccho::transfer {

inline constexpr std::string_view kManifestName = "manifest.json";

struct BackupFile {
  std::string name;  // in the backup's folder
  uint64_t bytes = 0;
  std::string sha256;
  SlotSet slots;  // its other keys do not count
  uint64_t keys = 0;
  std::string node;  // the ID of the node that made the snapshot
  // The snapshot's place in its shard's log. Up to 0.3.0, only a base has the first two, and no file has the others.
  std::string history = {};
  int64_t offset = 0;
  std::string root = {};
  std::vector<std::string> timelines = {};
};

struct Manifest {
  std::string id;
  std::string series;
  UnixMillis time{};  // of the cut
  std::vector<BackupFile> files;
  // Manifests of 0.2.0 lack the rest. Their time stands for `sequence`, and the nodes of their files for `nodes`.
  std::string cluster = {};
  bool is_cluster_named = false;  // by --cluster-id
  NodeIds nodes = {};
  int64_t sequence = 0;                  // greater than that of each backup that the place had before
  std::string previous = {};             // the ID of the cluster's last whole backup, of any series
  std::vector<std::string> losses = {};  // names of the cluster's losses of data so far
  Packing packing = {};
  bool is_base = false;  // of a chain of the continuous archive

  uint64_t keys() const;
  uint64_t bytes() const;
  ClusterIdentity identity() const;
};

std::string print_manifest(const Manifest& manifest);
// Also checks that each slot belongs to exactly one file.
Result<Manifest> parse_manifest(std::string_view text);

// The name of the timeline with this replication ID.
std::string timeline_of(const std::string& history);
// IDs and series: letters, digits, '-', '_' and '.', with a letter or a digit first.
bool is_plain_name(std::string_view name);
// Two runs with one ID never write the same file.
std::string shard_file_name(size_t index, uint32_t run);
// Also a file of that name that is still being written.
bool is_shard_file(std::string_view name);
// "2026-12-27T03:00:00.000Z"
std::string time_text(UnixMillis time);

}  // namespace guccho::transfer
