// What is on disk of a member, as values. Internal to node/cluster; nodes_conf.cc and own_file.cc read and write it.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "node/base/result.h"
#include "node/base/types.h"
#include "node/bus/message.h"
#include "node/cluster/generation.h"
#include "node/cluster/member.h"
#include "node/slots/slots.h"

namespace guccho::cluster {

// One line of nodes.conf.
struct PersistedNode {
  NodeId id;
  std::string ip;
  uint16_t port = 0;
  uint16_t bus_port = 0;
  std::string hostname;
  NodeId shard_id;  // a 7.2 file has it
  uint16_t flags = 0;
  NodeId primary;  // null: none
  ConfigEpoch config_epoch;
  SlotSet slots;
  struct Moving {
    Slot slot;
    NodeId peer;
  };
  std::vector<Moving> migrating;  // only of our own line
  std::vector<Moving> importing;
};

struct NodesConf {
  std::vector<PersistedNode> nodes;  // exactly one has kFlagMyself
  CurrentEpoch current_epoch;
  CurrentEpoch last_vote_epoch;
  const PersistedNode& self() const;
};

// Redis 7's format: one line a node, then "vars currentEpoch N lastVoteEpoch M". Also reads 7.2's additions. Errors
// name the line and the field.
Result<NodesConf> parse_nodes_conf(std::string_view text);
std::string print_nodes_conf(const NodesConf& conf);

// The parts of such a file, appended to `out`. A line is printed without its moving slots and its end.
struct NodesConfLine {
  NodeId id;
  std::string_view ip;
  uint16_t port = 0;
  uint16_t bus_port = 0;
  std::string_view hostname;
  uint16_t flags = 0;
  NodeId primary;  // null: none
  ConfigEpoch config_epoch;
  std::string_view slots;  // as print_ranges() prints them
};
void print_nodes_conf_line(std::string& out, const NodesConfLine& line);
void print_moving(std::string& out, Slot slot, std::string_view arrow, const NodeId& peer);
void print_nodes_conf_vars(std::string& out, CurrentEpoch current, CurrentEpoch last_vote);

// The state of the agreement on one version of the voter list (voters.h).
struct ElectorateState {
  bus::VoterList list;          // the newest decided one we know
  uint64_t promised_round = 0;  // of the version after `list`
  NodeId promised_node;
  uint64_t accepted_round = 0;
  NodeId accepted_node;
  bus::VoterList accepted;  // version 0: none
  bool unsure = false;      // of what we did by it: until we know better, we take part in nothing (lost_promises.cc)
};

// Slots whose keys are copied to this node. Their owner may hand them over at any time (moves/target.cc).
struct Arrival {
  NodeId from;  // null: none
  SlotSet slots;
  ConfigEpoch from_epoch = {};  // when the move began
};

// Our own file: what Redis' format has no place for.
struct OwnState {
  DataGeneration generation;  // of the data we hold as a primary; 0: none ever
  DataGeneration base;
  bool loss_accepted = false;
  HeldData held;
  DataLoss loss;
  NodeId shard_id;
  // The shard's other nodes that follow no known primary. After a restart nothing else tells that they belong to it.
  std::vector<NodeId> shard_members;
  // The shard of each node whose shard has an open vote or a primary without slots. Nothing else tells that such a
  // primary was replaced.
  std::vector<std::pair<NodeId, NodeId>> shards;
  bool forgot = false;  // we may have been a voter under this name, and what we did as one is not known any more
  bool lost_sets = false;  // and it has not learnt the in-sync sets again (in_sync/lost_sets.cc)
  Arrival arrival;
  std::vector<std::pair<NodeId, bus::ShardRoot>> roots;  // by primary (roots.cc)
  TimelineName released_root;  // a full sync may replace the copy with this root without setting it aside
  SlotSet leftovers = {};      // an ended move has left these slots' keys with another shard (leftovers.cc)
  // Another node has a better copy. This one has caught up when it has this config epoch (local_copy.h).
  std::optional<ConfigEpoch> outdated = {};
  ElectorateState electorate;
  // The promises of the acceptor.
  std::vector<bus::Claim> claims;  // accepted, and neither decided nor void as far as this node knows (claims.cc)
  ConfigEpoch refused_up_to;       // this node accepts no further claim up to this epoch
  std::vector<bus::OpenVote> votes;
  std::vector<bus::Roster> rosters;  // the newest one of each primary (in_sync_replicas.h)
};

// Lines "name value ..."; an empty text is an empty state. Errors name the line.
Result<OwnState> parse_own_file(std::string_view text);
std::string print_own_file(const OwnState& own);

struct PersistedData {
  NodesConf conf;
  OwnState own;
  bool fresh = false;  // nothing was on disk
};

}  // namespace guccho::cluster
