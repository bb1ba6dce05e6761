// Decides whether the held primaries were the true ones, and which stream each of them continues. Pure.
#pragma once

#include <map>
#include <optional>

#include "node/base/archiver_report.h"
#include "operator/transfer/backups/segment.h"

namespace guccho::transfer {

// A node's reply to CLUSTER ARCHIVE REPORT.
struct NodeReport {
  bool is_owner = false;    // it has slots
  std::string owners = {};  // a hash of the owners in its view
  uint64_t memory = 0;
  std::string history = {};
  std::string former_history = {};
  int64_t fork = -1;  // the offset up to which both histories are the same; negative: there is none
  std::string root = {};
  std::vector<ArchiverReport> archivers = {};  // each has only its ID, its chain and its silence

  static NodeReport read(std::string_view reply);
};

// By node ID, for each member that has not failed. Nullopt: it was silent.
using NodeReports = std::map<std::string, std::optional<NodeReport>>;

// `held` has the history of each held primary by its node ID, and `later` was asked after the hold.
Status confirm_held(const std::map<std::string, std::string>& held, const NodeReports& later);

struct Succession {
  std::vector<std::optional<StreamId>> streams;  // for each owner; nullopt: it is a new shard
  std::vector<StreamId> ended;                   // their shards have given all slots away
};

// `histories` has that of each stream. Fails if a shard seems to have begun a new history, as after a loss.
Result<Succession> match_streams(std::map<StreamId, std::string> histories, const std::vector<NodeReport>& owners);

}  // namespace guccho::transfer
