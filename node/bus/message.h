// A message of the Redis Cluster bus as a value: what codec.h reads from and writes to the wire (wire.h has the bytes).
#pragma once

#include <compare>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "node/base/time.h"
#include "node/base/types.h"
#include "node/slots/slots.h"
#include "node/timelines/history.h"

namespace guccho::bus {

// Values are the wire's. 0 to 10 are Redis 7.0's; the others are ours and go only to peers known to be Guccho.
enum class MessageType : uint16_t {
  kPing = 0,
  kPong = 1,
  kMeet = 2,
  kFail = 3,
  kPublish = 4,
  kFailoverAuthRequest = 5,
  kFailoverAuthAck = 6,
  kUpdate = 7,
  kManualFailoverStart = 8,
  kModule = 9,
  kPublishShard = 10,
  kElectorate = 0x4755,
  kClaim = 0x4756,
  kAlive = 0x4757,  // the sender waits for its disk; only its name counts
};

// Node flags, as in the header and in gossip sections.
enum NodeFlag : uint16_t {
  kFlagPrimary = 1 << 0,
  kFlagReplica = 1 << 1,
  kFlagPfail = 1 << 2,
  kFlagFail = 1 << 3,
  kFlagMyself = 1 << 4,
  kFlagHandshake = 1 << 5,
  kFlagNoAddr = 1 << 6,
  kFlagMeet = 1 << 7,
  kFlagMigrateTo = 1 << 8,
  kFlagNoFailover = 1 << 9,
  kFlagExtensions = 1 << 10,
  kFlagValkey = 1 << 11,  // Valkey's "takes light headers", which it sets from 8.0 on, and no Redis does
};

// mflags[0]
enum MessageFlag : uint8_t {
  kMessagePaused = 1 << 0,    // the primary has paused clients for a manual failover; `offset` is then final
  kMessageForceAck = 1 << 1,  // vote although the primary is not in FAIL (manual failover)
  kMessageExtensions = 1 << 2,
};

// The number of a Guccho release.
struct Release {
  uint8_t major = 0;
  uint8_t minor = 0;
  uint8_t patch = 0;
  friend auto operator<=>(const Release&, const Release&) = default;
};

// What a Guccho node writes into the header bytes that Redis leaves zero and never reads (notused1). The mark itself is
// in every message we send; the fields about votes are zero unless the receiver is known to be Guccho.
struct OwnHeader {
  Release release = {};
  uint64_t electorate_tag = 0;     // names the voter list that the sender knows (voters.h); 0: none
  uint32_t electorate_digest = 0;  // of what that list says; 0: none
  // It accepted a successor of that list, which may have been decided: it may vote by another one soon.
  bool list_accepted = false;
  bool unsure = false;   // it holds that list and does not know what it did by it
  bool by_list = false;  // votes are counted by that list, not by slot-owning primaries
  bool meant = false;    // all the above are filled in: the receiver was known to be Guccho
  // For admission.cc. Strangers get these too.
  bool in_handshake = false;   // the sender does not list the receiver yet
  bool has_data = false;       // it holds keys, or knows an owner of slots
  bool has_databases = false;  // it holds keys in other databases than 0
  // It has asked for votes, and may still win by them. A receiver that has heard of the win then knows that the header
  // is outdated, although the header has the election's epoch.
  bool stands = false;
  // In a request for a vote: the copy is too old if the voter has heard the primary serve within so many seconds.
  uint32_t needed_silence_s = 0;
  uint32_t pause_ms = 0;  // in MFSTART: the sender may win by the pause for so long; 0: not told
  // In a PING: the sender's clock. In its PONG: the end of the lease on that clock, or 0 (leases.h).
  uint32_t lease_time = 0;
  // For incarnations.h and admission.cc. Strangers get these too.
  uint32_t incarnation = 0;          // a random number for one start of the sender; never 0
  bool rejects_incarnation = false;  // another process answers under the receiver's name
  bool knows_all_owners = false;     // each slot has an owner in the sender's view
  bool disputes_slots = false;       // in a MEET: the sender knows other owners of the receiver's slots
  friend bool operator==(const OwnHeader&, const OwnHeader&) = default;

  // The three times share one field on the wire, and the message's type says which one that is.
  static uint32_t OwnHeader::* duration_in(MessageType type) {
    if (type == MessageType::kPing || type == MessageType::kPong) return &OwnHeader::lease_time;
    return type == MessageType::kManualFailoverStart ? &OwnHeader::pause_ms : &OwnHeader::needed_silence_s;
  }
};

struct Header {
  MessageType type = MessageType::kPing;
  NodeId sender;
  CurrentEpoch current_epoch;
  ConfigEpoch config_epoch;  // the sender's, or its primary's when it is a replica
  ReplOffset offset;
  // Slots served by the sender, or by its primary. Shared because one bitmap is sent to every peer. Null: none.
  std::shared_ptr<const SlotSet> slots;
  std::optional<NodeId> primary;  // of a replica
  std::string ip;                 // announced address; empty: the receiver takes it from the socket
  uint16_t port = 0;              // the base port: TLS when the cluster uses TLS
  uint16_t plain_port = 0;        // the plaintext port when `port` is TLS, else 0 (7.2: the TLS port)
  uint16_t bus_port = 0;
  uint16_t flags = 0;  // NodeFlag
  bool cluster_ok = false;
  uint8_t message_flags = 0;     // MessageFlag
  std::optional<OwnHeader> own;  // present: the sender is a Guccho node
};

// One entry of the gossip section of PING, PONG and MEET.
struct Gossip {
  NodeId id;
  uint32_t ping_sent_s = 0;      // seconds since 1970
  uint32_t pong_received_s = 0;  // seconds since 1970
  std::string ip;
  uint16_t port = 0;
  uint16_t bus_port = 0;
  uint16_t flags = 0;
  uint16_t plain_port = 0;
  friend bool operator==(const Gossip&, const Gossip&) = default;
};

// A node that the sender has forgotten; the receiver forgets it for `ttl` too (7.2).
struct ForgottenNode {
  NodeId id;
  uint64_t ttl_s = 0;
  friend bool operator==(const ForgottenNode&, const ForgottenNode&) = default;
};

// Which data a start of a node holds (see cluster/generation.h for what the fields mean).
struct GenerationInfo {
  DataGeneration generation;
  DataGeneration base;  // the oldest generation whose data this one continues
  bool awaiting_takeover = false;
  bool loss_accepted = false;
  NodeId candidate;    // the replica asked to take over; null: none yet
  NodeId held_source;  // a replica: whose data it holds; null: none
  DataGeneration held_generation;
  bool held_partial = false;  // read from disk at a restart and not synced since: may lack the newest writes
  bool receiving = false;     // it loads its files or a full sync: in a moment it may hold all data
  // For in_sync_replicas.h.
  uint64_t boot = 0;              // names the data in its memory; 0: not told
  bool keeps_roster = false;      // a primary: its replies wait for its members
  bool names_non_member = false;  // `candidate` may lack acknowledged writes
  bool files_fail = false;        // it cannot write its data files
  uint64_t kernel = 0;            // to its primary: a digest of its kernel's boot ID; 0: not told
  friend bool operator==(const GenerationInfo&, const GenerationInfo&) = default;
};

// The root that the data of a shard should have (roots.cc).
struct ShardRoot {
  timelines::TimelineName name = {};  // zero: unknown
  uint64_t version = 0;               // grows with each change of the name
  friend bool operator==(const ShardRoot&, const ShardRoot&) = default;
};

// Where the sender's data comes from. Nodes are named by the first 64 bits of their IDs, and zero means none.
struct HistoryInfo {
  timelines::TimelineHistory copy = {};
  bool is_loading = false;          // `copy` is from the marks of its files, and may end sooner than it says
  bool has_complete_files = false;  // a primary that asks for a takeover: its files said that they lack nothing
  ShardRoot root = {};              // of a serving primary
  uint64_t move_target = 0;         // of a primary that gives slots away
  // The receiver's shard, as the sender knows it.
  uint64_t receivers_primary = 0;
  ShardRoot receivers_root = {};
  friend bool operator==(const HistoryInfo&, const HistoryInfo&) = default;
};

// The history of the candidate's primary, as a voter last heard it.
struct Witness {
  timelines::TimelineHistory primary;
  Millis age{0};
  friend bool operator==(const Witness&, const Witness&) = default;
};

// A voter list (see voters.h).
struct VoterList {
  uint64_t version = 0;    // 0: no list yet
  NodeId founder;          // who made version 1: lists of different founders are unrelated
  bool primaries = false;  // the slot-owning primaries vote, as in Redis; `voters` then only says who agreed to that
  std::vector<NodeId> voters;  // ascending; at most kMaxVoters
  bool chosen = false;         // the voters are chosen by zone and machine (chosen_voters.cc)
  bool joint = false;          // a decision also needs a majority of the slot-owning primaries
  friend bool operator==(const VoterList&, const VoterList&) = default;
};
inline constexpr size_t kMaxVoters = 32;

// A node's input to the choice of voters, besides its zone.
struct Placement {
  std::string machine;         // empty: not announced
  bool wants_classic = false;  // cluster-voters classic
  friend bool operator==(const Placement&, const Placement&) = default;
};

// Where clients reach a node, when that differs from the bus address. Empty or 0: not announced.
struct ClientAddress {
  std::string ipv4;
  std::string ipv6;
  uint16_t port = 0;
  uint16_t tls_port = 0;
  friend bool operator==(const ClientAddress&, const ClientAddress&) = default;
};

// Of the sender's knowledge of the cluster (flat_bus.cc).
struct Digests {
  uint32_t members = 0;
  uint32_t state = 0;
  friend bool operator==(const Digests&, const Digests&) = default;
};

// Extensions of PING, PONG and MEET. The first four are known to Redis (7.0 knows only the host name).
struct Extensions {
  std::optional<std::string> hostname;
  std::optional<std::string> human_name;  // 7.2 and Valkey; read, never sent
  std::vector<ForgottenNode> forgotten;
  std::optional<NodeId> shard_id;
  // Valkey's. Redis 8 has other meanings for their numbers.
  std::optional<ClientAddress> valkey_client_address;
  std::optional<std::string> zone;
  // Ours, sent only to Guccho peers.
  std::optional<GenerationInfo> generation;
  std::optional<ClientAddress> client_address;
  std::optional<VoterList> voters;
  std::optional<Placement> placement;
  std::optional<Digests> digests;
  std::optional<HistoryInfo> history;
  bool empty() const {
    return !hostname && !human_name && forgotten.empty() && !shard_id && !generation && !client_address && !voters &&
           !valkey_client_address && !zone && !placement && !digests && !history;
  }
};

struct PingBody {
  std::vector<Gossip> gossip;
  Extensions extensions;
};
struct FailBody {
  NodeId failed;
};
struct PublishBody {  // PUBLISH and PUBLISHSHARD
  std::string channel;
  std::string message;
};
struct UpdateBody {
  ConfigEpoch config_epoch;
  NodeId node;
  std::shared_ptr<const SlotSet> slots;
};
struct ModuleBody {
  uint64_t module_id = 0;
  uint8_t type = 0;
  std::string payload;
};
struct EmptyBody {};  // MFSTART, and FAILOVER_AUTH_REQUEST and _ACK without a ClaimBody

// One step of the agreement on a voter list (voters.h).
struct ElectorateBody {
  enum class Step : uint8_t { kPrepare = 1, kPromise = 2, kAccept = 3, kAccepted = 4, kRefuse = 5 };
  Step step = Step::kPrepare;
  uint64_t version = 0;  // the version being decided
  NodeId founder;
  uint64_t ballot_round = 0;
  NodeId ballot_node;
  uint64_t accepted_round = 0;  // promise, refuse: the ballot of `value`; 0: none
  NodeId accepted_node;
  VoterList value;  // version 0: none
};

// Slots are to change their owner, and the new owner its config epoch (claims.cc).
struct Claim {
  NodeId from;
  NodeId to;
  ConfigEpoch epoch;       // of `to` from then on; greater than the epochs of both nodes
  ConfigEpoch kept_epoch;  // of `to` until then
  std::vector<SlotRange> moved = {};
  std::vector<SlotRange> kept = {};  // the slots that `to` has already
  friend bool operator==(const Claim&, const Claim&) = default;
};

// A vote in an election whose outcome the voter has not heard.
struct OpenVote {
  NodeId candidate;
  NodeId primary;
  CurrentEpoch epoch;
  friend bool operator==(const OpenVote&, const OpenVote&) = default;
};

// The members of a shard: the replicas that have each acknowledged write, and alone may be elected (in_sync_replicas.h).
struct Roster {
  struct Entry {
    NodeId node;
    uint64_t boot = 0;
    friend bool operator==(const Entry&, const Entry&) = default;
  };
  NodeId primary;
  // These two order the rosters of one primary. Number 0 is the provisional roster of a candidate (in_sync_sets.h).
  ConfigEpoch epoch;
  uint64_t number = 0;
  bool binds = true;  // false: the primary waits for nobody any more, and any replica may be elected
  std::vector<Entry> members = {};
  friend bool operator==(const Roster&, const Roster&) = default;
};

// All that the sender knows of the owners of slots, and of changes that may have been decided (round.h).
struct Ledger {
  std::vector<UpdateBody> owners;
  std::vector<Claim> claims;
  std::vector<OpenVote> votes;
  std::vector<Roster> rosters = {};
};

// The right by which a candidate stands where a roster binds. Both empty: it knows of no such roster.
struct Standing {
  uint64_t boot = 0;
  bool accepts_loss = false;
  friend bool operator==(const Standing&, const Standing&) = default;
};

// Of a message of the type kClaim, of a vote, and of the request for one.
struct ClaimBody {
  enum class Step : uint8_t {
    kNews = 1,            // only the ledger counts
    kAsk = 2,             // to voters: store the claim
    kAccepted = 3,        // the claim is on the sender's disk
    kRefused = 4,         // the sender will never accept the claim
    kAskEpoch = 5,        // to voters: `to` wants `epoch` for the slots `kept`
    kGranted = 6,         // the sender will vote in no epoch up to that one
    kQuery = 7,           // `to` holds a copy of `moved`, and asks for the outcome; `epoch` numbers the question
    kIdle = 8,            // `from` neither holds nor prepares a claim for these slots
    kPromises = 9,        // the voter list is about to change: the receiver takes over the ledger's claims and votes
    kAskRoster = 10,      // to voters and replicas: store the sender's roster, which is in the ledger
    kRosterStored = 11,   // the ledger is on the sender's disk, and no vote of it contradicts the receiver's roster
    kAskPromises = 12,    // before the sender takes the receiver's voter list over
    kEpochTaken = 13,     // the sender will never vote for the receiver in `epoch`
    kAskReelection = 14,  // to voters: the primary `to` wants `epoch`, to end the election of a failed candidate
    kReelected = 15,      // the sender's vote for that
  };
  Step step = Step::kNews;
  Claim claim = {};
  Ledger ledger = {};
  Standing standing = {};
  std::optional<Witness> witness = {};  // in a vote
};

using Body =
    std::variant<EmptyBody, PingBody, FailBody, PublishBody, UpdateBody, ModuleBody, ElectorateBody, ClaimBody>;

struct Message {
  Header header;
  Body body;
};

}  // namespace guccho::bus
