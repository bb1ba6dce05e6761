// Core: the parts of a member's state, and the output of a step. The rules lie in one file each, as functions over Core
// (rules.h). They change a part only through its methods. Internal to node/cluster.
#pragma once

#include <map>
#include <memory>
#include <set>
#include <string>
#include <vector>

#include "node/base/random.h"
#include "node/cluster/candidacy.h"
#include "node/cluster/config.h"
#include "node/cluster/disk_delay.h"
#include "node/cluster/effects.h"
#include "node/cluster/epoch_clock.h"
#include "node/cluster/failure_detector.h"
#include "node/cluster/membership.h"
#include "node/cluster/persisted.h"
#include "node/cluster/roster_store.h"
#include "node/cluster/slot_owners.h"
#include "node/cluster/stall_meter.h"
#include "node/cluster/view.h"
#include "node/cluster/voter_register.h"

namespace guccho::cluster {

// A manual failover, as the primary or as its replica (manual_failover.cc).
struct ManualFailover {
  std::optional<Instant> until;              // nothing: none is under way
  NodeId replica;                            // primary side: who asked
  bool writes_stopped = false;               // primary side: the runtime said so, our offset is final
  std::optional<ReplOffset> primary_offset;  // replica side: the final offset of the primary
  bool may_start = false;                    // replica side: ask for votes now, with FORCEACK
  bool accepts_loss = false;                 // replica side: also as no member
  std::optional<Instant> catches_up_until;   // replica side: it then starts without the primary's last writes
};

enum class ReliefCause : uint8_t { kFilesFail, kStalls, kPortClosed };

// This replica will ask its primary for the role (relief.cc).
struct Relief {
  ReliefCause cause = ReliefCause::kFilesFail;
  NodeId primary;
  Instant due{};
};

// This judge tries the client ports of a primary and of its replica (port_probes.cc).
struct PortProbe {
  NodeId primary;
  NodeId replica;
  Instant until{};
  // Zero once the attempt has ended.
  LinkId to_primary = {};
  LinkId to_replica = {};
  bool primary_answers = false;
  bool replica_answers = false;
};

struct PortState {
  std::vector<PortProbe> probes;
  // The judges that find the port of this replica's primary closed.
  std::set<NodeId> reporters;
  Instant counts_until{};
};

// Restarted without the data we held (generation.cc).
struct AwaitingTakeover {
  bool active = false;
  bool bounded = false;  // we hold an older copy: serve it after a while, as Redis would
  bool outdated = false;  // of that copy, see DatasetLoaded
  ReplOffset offset;      // of that copy; keys that expire move our own on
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

// Whether peers know another process under this node's ID (incarnation.cc).
struct TwinState {
  bool has_rejections = false;
  bool is_duplicate = false;
  Instant since{};
  bool was_logged = false;
};

// The history that a voter has last heard from this replica's primary, and its time (lost_writes.cc).
struct PrimarySighting {
  TimelineHistory history;
  Instant at{};
};

// Back after not running for a while (absence.cc).
struct Absence {
  bool active = false;
  uint64_t number = 0;
  Instant since{};           // the return
  CurrentEpoch epoch;        // what we knew then
  bool long_enough = false;  // for others to have replaced us
};

// A proposal of a new voter list that we are running (electorate.cc).
struct ElectorateProposal {
  bool active = false;
  bool accepting = false;  // phase 2
  uint64_t round = 0;
  bus::VoterList value;
  uint64_t best_accepted_round = 0;
  NodeId best_accepted_node;
  std::vector<NodeId> answers;
  Instant started{};
  Instant not_before{};
  uint32_t timeouts = 0;  // of proposals for this version, although a majority was reachable
  Instant accepted_at{};  // when this node last accepted a proposal of any node
};

// The voters that this node would choose, and since when (chosen_voters.cc).
struct VoterTarget {
  std::vector<NodeId> voters;
  Instant since{};
};

// An established voter list of another founder: two clusters were joined, and ours is the one to give up
// (electorate.cc).
struct RivalList {
  NodeId founder;
  std::optional<Instant> heard;
  NodeId not_taken;  // of another list, which decides nothing or not here: as last logged
};

// Slots that move as a whole, and from or to whom (whole_slots.cc).
struct WholeSlots {
  SlotSet slots;
  NodeId peer;
};

// The answers to a claim that this node holds (claims.cc), or to its request for an epoch (epochs.cc).
struct ClaimRound {
  bus::Claim claim;
  Instant ask_at{};
  uint64_t electorate_tag = 0;  // of the voter list by which the answers count
  std::vector<NodeId> accepted = {};
  std::vector<NodeId> refused = {};
  bus::Ledger told = {};  // the open claims and votes of all answers
};

// This primary stands against a candidate that has failed (reelection.cc).
struct Reelection {
  std::optional<ClaimRound> round;
  Instant began{};
  std::vector<NodeId> claim_holders = {};  // voters that held a claim about this primary when they voted
  Instant not_before{};
};

// The last time that this process did not run (absence.cc).
struct StandStill {
  Instant from{};
  Instant until = Instant::min();
};

// A primary's side of `acknowledge replica` (members.cc).
struct MemberState {
  // A replica that replies wait for.
  struct Awaited {
    bus::Roster::Member member;
    uint64_t since_version = 0;            // of the rule
    std::optional<ReplOffset> needs = {};  // to have each write that was acknowledged without it
    ReplOffset received = {};
    Instant progress_at{};
    bool keeps_up = true;
    bool listed = false;  // some roster has named it
    bool is_whole() const { return needs && received >= *needs; }
  };
  MemberRule rule;
  std::vector<Awaited> awaited;
  bool proposed = false;  // this node has made a roster since the rule became active
  bool opened = false;    // ... and a majority has stored one
  Instant serves_since{};
  Instant reviewed_at{};
  // The end of the log at the last two marks. A replica that has the older one is near enough to join.
  ReplOffset older_mark;
  ReplOffset newer_mark;
  Instant marked_at{};
  Instant query_at{};
  // About this node's roster (roster.cc).
  ClaimRound round;
  bool confirmed = false;
  std::vector<NodeId> confirmed_members;
};

// The part of OwnState::arrival that a restart may forget (arrival.cc).
struct ArrivalState {
  bool offered = false;  // the source may have a claim
  uint64_t query = 0;    // numbers the questions about the last offer
  Instant query_at{};
};

// What a primary told its replicas of slots that move (shard_moves.cc).
struct ShardMoves {
  std::map<uint16_t, NodeId> migrating;
  std::map<uint16_t, NodeId> importing;
  SlotSet useless;  // what is here of them is a copy or a remainder
  SlotSet taken;    // another shard has claimed them, and no move is known
  std::map<std::string, SlotSet> imports;  // of a Valkey primary, by name: what is here of them is a copy
};

// An answer that waits until our replicas know which slots are ours now (whole_slots.cc).
struct AwaitedAnswer {
  RequestId request;
  std::string text;
  Instant until{};
};

// The slots that leave this node or arrive here.
struct MoveState {
  std::map<uint16_t, NodeId> migrating;  // key by key
  std::map<uint16_t, NodeId> importing;
  WholeSlots leaving;
  WholeSlots receiving;
  ArrivalState arrival;
  std::vector<ClaimRound> rounds;
  std::optional<RequestId> hand_over;  // waits for the outcome of this node's own claim
  SlotSet remains;                     // given away as a whole, and not emptied yet
  SlotSet spare;                       // lost to a node of this shard, and not emptied (ownership.cc)
  Instant spare_until{};
  ShardMoves of_primary;               // as this replica's primary told them
  Instant told_at{};
  bool told_any = false;  // the last message to the replicas listed a move
  std::vector<AwaitedAnswer> awaited;
  std::vector<PersistedNode::Moving> dropped;  // of nodes.conf, with nodes that it does not know
};

// Counts over all nodes, which count_cluster() brings up to date (state.cc).
struct Census {
  std::optional<Instant> counted_at;
  uint16_t size = 0;  // primaries that own slots
  uint16_t slots_pfail = 0;
  uint16_t slots_fail = 0;
  bool has_voters = false;
  bool meets_every_majority = false;  // nobody can be elected without a voter that this node reaches
};

// Why this node's shard does not answer (shard_wait.cc).
struct ShardWait {
  std::optional<Instant> since;
  std::string_view shown;
};

// To whom this node sends heartbeats (flat_bus.cc).
struct FlatBus {
  bool is_on = false;     // the cluster is large, and all its members know digests
  bool is_quiet = false;  // this node has no work for which it must hear all others
  bus::Digests digests;
  uint64_t announced = 0;  // a digest of this node's own facts, when it last told them to all
  Instant next_sweep{};
  std::optional<Instant> forming_until;  // see peer_timeout()
  std::set<NodeId> news_for;  // these get a heartbeat with new suspicions
  Instant next_news{};
};

struct Core {
  Core(Config c, const PersistedData& data, Rng r);
  Core(const Core&) = delete;
  Core& operator=(const Core&) = delete;

  Config config;
  Rng rng;
  const uint32_t incarnation = static_cast<uint32_t>(rng.next()) | 1U;
  Instant now{};
  UnixMillis wall{};
  std::optional<Instant> started;   // the first step
  bool started_as_primary = false;  // and nothing has changed that since

  // --- the parts ---
  ViewChanges changes;
  Membership nodes{now, changes};
  SlotOwners slots{now, changes};
  FailureDetector failures{now, nodes};
  EpochClock epochs;
  Candidacy election;
  VoterRegister voters;
  RosterStore rosters;

  Node* self = nullptr;
  MoveState moves;
  std::optional<ClaimRound> epoch_round;
  Reelection reelection;
  std::optional<bus::OpenVote> rival_during_move;  // a voter's open vote for a failed candidate (reelection.cc)
  SlotSet non_empty;          // slots that hold keys here
  bool held_partial = false;  // a replica's data came from disk and was not synced since
  // Our own file was lost, and with it the name of our shard: others know it better (gossip.cc).
  bool shard_made_up = false;
  std::pair<NodeId, CurrentEpoch> last_denied;  // whose request in which epoch we refused last
  OwnRecords own;

  // --- state of the cluster as we see it (state.cc) ---
  bool loaded = false;
  bool other_databases = false;  // than 0 hold keys here
  bool was_member = false;       // of a cluster, since this process began
  NodeId last_refused;           // whose handshake the log told of last
  bool state_ok = false;
  DownReason down_reason = DownReason::kLoading;
  Census census;
  ShardWait shard_wait;
  FlatBus flat;
  std::optional<Instant> minority_since;  // last time we could not reach a majority

  // --- replication, as the runtime reports it ---
  ReplicationStatus replication;
  Fitness fitness;
  std::optional<Relief> relief;
  std::optional<Relief> last_relief;  // `due` is the end of the pause after it
  PortState ports;
  StallMeter stalls;
  std::optional<Instant> served_until;  // the last time that this process served slots
  TimelineHistory history;              // of this node's data
  // For lost_writes.cc.
  ReplOffset primary_reached;  // the greatest offset that a primary without a history announced while our link was down
  std::optional<Instant> linked_until;  // when the last byte came over the replication link
  std::vector<PrimarySighting> sightings;  // from the votes of this election

  ManualFailover manual;
  AwaitingTakeover awaiting;
  RestartCheck restart;
  TwinState twin;
  MemberState members;
  Absence absence;
  std::optional<Instant> last_step;  // of any event (notice_stand_still)
  std::optional<Instant> last_tick;
  Instant reminded_at{};
  StandStill stand_still;
  CurrentEpoch settled_epoch;  // at the last tick that came in time: what we knew before we stood still
  ElectorateProposal proposal;
  VoterTarget voter_target;
  RivalList rival;
  Instant forgot_at{};  // the last time that we can have forgotten what we did as a voter: our start, or a reset
  bool alone_by_order = false;        // an administrator said that nobody else holds what we lost
  Micros round_trip{0};               // smoothed over all peers; 0: not measured
  std::optional<Instant> last_random_ping;
  std::optional<Instant> orphans_looked_for;
  uint64_t gossip_round = 0;  // of choosing whom to gossip about
  MessageStats stats;

  // --- output of the step ---
  std::vector<Effect> promises;
  Effects fx;
  bool save_conf = false;   // nodes.conf must be written in this step
  bool save_own = false;    // our own file must be written in this step
  bool save_later = false;  // worth writing, promises nothing: within a second
  std::optional<Instant> save_later_since;
  bool save_soon = false;  // news of others: promises nothing, should survive a crash
  std::optional<Instant> saved_at;
  DiskDelay disk_delay;
  // Our own file lists something that has ended. It may be written only behind a nodes.conf that has the outcome.
  bool own_outdated = false;
  bool save_claim = false;  // what is written in this step is a claim (Promises::mark_claim)
  std::string disk_error;   // why the files cannot be written; empty: they can
  std::shared_ptr<const View> view;
  Instant view_at{};
  std::optional<Instant> wake;

  // --- output helpers ---
  void emit(Effect e) { promises.push_back(std::move(e)); }  // after the persist group of this step
  void act(Effect e) { fx.immediate.push_back(std::move(e)); }
  void log(LogLevel level, std::string text) { act(LogLine{.level = level, .text = std::move(text)}); }
  void notice(std::string text) { log(LogLevel::kNotice, std::move(text)); }
  void count(const char* name) { act(Count{.name = name}); }
  void mark(Mark branch) { fx.marks.set(static_cast<size_t>(branch)); }
  void wake_at(Instant t);
  void changed(Urgency u) { changes.note(u); }
  // What is O(nodes) for each piece of news (a view, nodes.conf) is done no more often than this: a small share of a
  // processor's time at any size.
  Micros pace() const { return Micros(500) * static_cast<int64_t>(nodes.size()); }
  // Something about others that came from where it is on disk already: nothing that we say promises it, and a vote, for
  // which it matters, saves everything. Lost in a crash, it is as if the news had not reached us yet.
  void learned() {
    save_soon = true;
    changed(Urgency::kSoon);
  }
  // We voted, or gave something up. If the write fails, the vote stays here and the rest goes on.
  void save_now() {
    save_conf = true;
    changed(Urgency::kNow);
  }
  // We took a role, an epoch or slots, or obeyed an order. Nothing goes on before it is on disk.
  void must_save() {
    save_claim = true;
    save_now();
  }
  // Likewise of our own file: a generation or a voter list.
  void must_save_own() { save_own = save_claim = true; }
  void note_ended() {
    own_outdated = save_later = true;
    changes.note_topology();
    changed(Urgency::kNow);
  }
  // Our own file names members and their slots: a restart must find these in nodes.conf.
  void save_own_with_members() {
    save_own = true;
    save_conf |= save_soon || nodes.has_unsaved();
  }
  bool can_save() const { return disk_error.empty(); }

  // --- changes of several parts ---
  // Forgets the node: its slots become unassigned, its links are closed, its replicas lose their primary.
  void remove_node(Node& node);
  void rename_node(Node& node, const NodeId& id);
  void close_link(Node& node);
  // Deletes keys. The slots must belong to other nodes.
  void drop_keys(const SlotSet& foreign, bool may_be_last_copy = false);

  Node* find(const NodeId& id) const { return nodes.find(id); }
  // The primary whose slots we speak for: ourselves, or our primary.
  Node& shard_primary() { return self->is_replica() && self->primary != nullptr ? *self->primary : *self; }

  // --- addresses ---
  uint16_t tcp_port(const Node& n) const { return config.tls_cluster ? n.other_port : n.port; }
  uint16_t tls_port(const Node& n) const { return config.tls_cluster ? n.port : n.other_port; }
  UnixMillis to_wall(Instant t) const { return wall - std::chrono::duration_cast<Millis>(now - t); }
};

}  // namespace guccho::cluster
