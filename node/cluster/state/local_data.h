// What the core knows of the data in this node's memory.
#pragma once

#include <optional>
#include <vector>

#include "node/cluster/events.h"

namespace guccho::cluster {

// Restarted without the data we held (recovery.cc).
struct AwaitingTakeover {
  bool active = false;
  bool bounded = false;        // we hold an older copy: serve it after a while, as Redis would
  bool outdated = false;       // of that copy, see DatasetLoaded
  ReplOffset offset;           // of that copy; keys that expire move our own on
  TimelineHistory files = {};  // of that copy
  Instant since{};
  NodeId candidate;
  Instant asked_at{};
  std::optional<Instant> first_holder_heard;
  bool no_member_left = false;
  bool has_complete_files = false;  // by their marks, but a replica has more (restart_check.cc)
};

// Restarted from complete files (restart_check.cc).
struct RestartCheck {
  TimelineHistory files = {};  // unknown: no check runs
  Instant since{};
  bool waits = false;  // for the answers of replicas
};

// The history that a voter has last heard from this replica's primary, and its time (lost_writes.cc).
struct PrimarySighting {
  TimelineHistory history;
  Instant at{};
};

struct LocalData {
  // As the runtime reports them.
  bool loaded = false;
  SlotSet non_empty;             // slots that hold keys here
  bool other_databases = false;  // than 0 hold keys here
  TimelineHistory history;
  ReplicationStatus replication;
  Fitness fitness;
  std::optional<Instant> linked_until;  // when the last byte came over the replication link

  bool held_partial = false;  // a replica's data came from disk and was not synced since
  // Our own file was lost, and with it the name of our shard: others know it better (gossip.cc).
  bool shard_made_up = false;
  AwaitingTakeover awaiting;
  RestartCheck restart;

  // For lost_writes.cc.
  ReplOffset primary_reached;  // the greatest offset that a primary without a history announced while our link was down
  std::vector<PrimarySighting> sightings;  // from the votes of this election
};

}  // namespace guccho::cluster
