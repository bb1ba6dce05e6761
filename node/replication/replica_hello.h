// What a replica says of itself before it asks for the stream.
#pragma once

#include <cstdint>
#include <string>

#include "node/base/types.h"

namespace guccho::replication {

// From REPLCONF listening-port, ip-address, capa, version, rdb-only, rdb-filter-only, archive.
struct ReplicaHello {
  uint16_t listening_port = 0;
  std::string ip;               // empty: the socket's
  bool can_eof = false;         // understands a transfer of unknown length
  bool can_psync2 = false;      // understands +CONTINUE with a new replication id
  bool rdb_only = false;        // wants the data set and not what follows (redis-cli --rdb)
  bool functions_only = false;  // ... and of that no keys (redis-cli --functions-rdb)
  bool can_field_expiry = false;
  bool can_json = false;
  bool can_bloom = false;  // and suggestions
  bool can_sketches = false;
  bool wants_history = false;
  bool is_archive = false;  // `guccho backup --follow`: it counts as no replica
  NodeId node;            // null: not told
  int major_version = 0;  // Valkey tells it
};

// PSYNC's arguments; SYNC is a request for everything.
struct SyncRequest {
  std::string replication_id = "?";
  int64_t offset = -1;  // the first byte wanted, counted from 1 as in Redis
  bool old_sync = false;
};

}  // namespace guccho::replication
