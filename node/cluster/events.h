// What may happen to a member: the input of Member::step. Times are passed beside the event, never read.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <variant>
#include <vector>

#include "node/base/time.h"
#include "node/base/types.h"
#include "node/bus/message.h"
#include "node/cluster/config.h"
#include "node/slots/slots.h"

namespace guccho::cluster {

using timelines::TimelineHistory;
using timelines::TimelineName;

// A bus connection. Outbound links are named by the core (OpenLink); inbound ones by the runtime, with the top bit set.
struct LinkId : Strong<struct LinkIdTag, uint64_t> {
  using Strong::Strong;
  static constexpr uint64_t kInbound = uint64_t{1} << 63;
  constexpr bool inbound() const { return (value & kInbound) != 0; }
};

// The runtime's name for a request; comes back in the Reply. One request has exactly one Reply.
using RequestId = Strong<struct RequestIdTag, uint64_t>;

// --- time and links ---

// At least every 100 ms, and at Effects::wake_at.
struct Tick {};

// Of an outbound link: connected (after the TLS handshake where the bus uses TLS).
struct LinkEstablished {
  LinkId link;
};
// Of an outbound link: the attempt failed. `refused`: the peer's kernel answered that nothing listens there; otherwise
// the attempt timed out or the network is unreachable. The core may name the link never again.
struct LinkFailed {
  LinkId link;
  bool refused = false;
};
// An established link (either direction) ended without our CloseLink. `reset`: by the peer (RST or end of stream);
// otherwise by us (write limit reached, malformed packet).
struct LinkLost {
  LinkId link;
  bool reset = false;
};
// A peer connected to us. Optional: a message on an unknown inbound link is as good.
struct LinkAccepted {
  LinkId link;
  std::string remote_ip;
};

struct MessageReceived {
  LinkId link;
  std::shared_ptr<const bus::Message> message;
  std::string remote_ip;  // of the link's socket; used when the message announces no address
  std::string local_ip;   // of the link's socket; how we learn our own address from the first MEET
};

// The router or the replication link could not connect to the node's client port, or its packets get no answer.
struct PortFailed {
  NodeId node;
};

// The router waits for the node's reply, and needs a fresh NodeView::pong_received.
struct SignOfLifeWanted {
  NodeId node;
};

// --- what clients and the admin service ask for. Error texts are those of redis-server 7.0, without the '-'. ---

namespace request {
struct Meet {
  std::string ip;
  uint16_t port = 0;
  uint16_t bus_port = 0;  // 0: port + 10000
  NodeId expected;        // who is meant; null: whoever answers there
};
struct Forget {
  NodeId node;
};
struct AddSlots {  // ADDSLOTS and ADDSLOTSRANGE. The caller has parsed the slots and refused doubles.
  SlotSet slots;
};
struct DelSlots {  // DELSLOTS and DELSLOTSRANGE
  SlotSet slots;
};
struct FlushSlots {};  // needs an empty data set (DatasetStatus)
struct SetSlotMigrating {
  Slot slot;
  NodeId to;
};
struct SetSlotImporting {
  Slot slot;
  NodeId from;
};
struct SetSlotStable {
  Slot slot;
};
struct SetSlotNode {
  Slot slot;
  NodeId node;
};
struct Replicate {  // needs an empty data set and no slots when we are a primary
  NodeId primary;
};
struct Detach {};  // REPLICATE NO ONE: a replica becomes an empty primary, and stays a member
struct Failover {
  enum class Mode { kDefault, kForce, kTakeover };
  Mode mode = Mode::kDefault;
  bool accepts_loss = false;  // without it, only an in-sync replica takes over
};
struct Reset {
  bool hard = false;
};
struct SetConfigEpoch {
  ConfigEpoch epoch;
};
struct BumpEpoch {};  // replies "BUMPED n" or "STILL n"
struct SaveConfig {};
struct CountFailureReports {
  NodeId node;
};
// A supervisor's proof (waitpid, a container status of terminated) that the process of `node` has ended: the only thing
// that may raise a replica where fewer than three voters exist. Refused unless we are a replica of `node` and its link
// is down.
struct TakeoverOnProof {
  NodeId node;
  bool data_gone = false;  // its data cannot come back: a replica that holds none of it may take over too
  // Where votes decide: the voters that have ended. Refused unless the others are no majority.
  std::vector<NodeId> ended_voters = {};
};
// For a primary, on a supervisor's proof that these voters have ended: the list of voters goes on without them.
// Refused unless the others are no majority.
struct DropVoters {
  std::vector<NodeId> ended;
};
// A forced failover, on a supervisor's proof that `node` has ended. Refused unless we are a replica of `node`: a
// sibling may have been elected since the supervisor looked. An election that we stand in already goes on.
struct ElectOnProof {
  NodeId node;
};
// A supervisor's proof that `node` is gone together with its data, so that the slots it owns may be owned by others.
// Refused unless it failed in our view (or is suspected, where too few are left to agree that it failed), and while
// anybody, alive or not, is known to follow it. Unknown already: "OK".
struct ForgetOnProof {
  NodeId node;
};
// An administrator accepts that the data this primary lost is gone: ends awaiting_takeover. Refused otherwise.
struct AcceptLoss {};

// Slots that move as a whole (move_protocol.h). At most one such move is under way at a node.
// At the owner: from now on the worker of a slot is asked before a command on it runs. Without slots: the end of it.
struct LeaveSlots {
  SlotSet slots;
  NodeId to;
};
// At the target: copies of the keys are taken from now on, also across a restart (moves/target.cc).
struct ExpectSlots {
  SlotSet slots;
  NodeId from;
  ConfigEpoch from_epoch = {};  // by the source's own word: the target may not have heard of it yet
};
// At the target, once it has all keys. The answer is a claim (claim_text.h) for the source's HandOver.
struct OfferClaim {
  std::vector<NodeId> copies;  // the nodes of the shard that have confirmed the keys
};
// At the target: the source sends no more. The copy stays while the source may hand the slots over.
struct EndArrival {
  bool given_up = false;  // the source has said that it used no offer, and will use none
};
// At the source, which serves the slots no more (claims.cc). The answer comes when the outcome is certain, however long
// that takes: "OK" when the slots are the target's.
struct HandOver {
  bus::Claim claim;
};

// The switch without a confirmation, for clusters with members of other servers (moves/unconfirmed.cc).
// At the new owner: copies of the keys are taken (RESTORE-ASKING). Without slots: no more.
struct ReceiveSlots {
  SlotSet slots;
  NodeId from;
};
// At the new owner, once it has all keys: the slots are its own. On disk before the answer.
struct ClaimReceived {
  SlotSet slots;
  NodeId from;
};
// At the old owner, after that.
struct GiveSlots {
  SlotSet slots;
  NodeId to;
};
// At the owner, when the other one failed and nobody knows whether it claimed them: they stay, whatever it says later.
struct KeepSlots {
  SlotSet slots;
};
}  // namespace request

using Request =
    std::variant<request::Meet, request::Forget, request::AddSlots, request::DelSlots, request::FlushSlots,
                 request::SetSlotMigrating, request::SetSlotImporting, request::SetSlotStable, request::SetSlotNode,
                 request::Replicate, request::Failover, request::Reset, request::SetConfigEpoch, request::BumpEpoch,
                 request::SaveConfig, request::CountFailureReports, request::TakeoverOnProof, request::DropVoters, request::ForgetOnProof,
                 request::AcceptLoss, request::LeaveSlots, request::ReceiveSlots, request::ClaimReceived,
                 request::GiveSlots, request::KeepSlots, request::Detach, request::ElectOnProof,
                 request::ExpectSlots, request::OfferClaim, request::EndArrival, request::HandOver>;

struct ClientRequest {
  RequestId id;
  Request request;
};

struct ConfigChanged {
  Config config;
};

// A write of the two files failed, or is bound to; or the first one since then succeeded.
struct DiskStatus {
  std::string error;  // empty: it succeeded
};

// --- data and replication ---

// Before a load, what the marks of the files say. The copy may end sooner than this history does.
struct FilesFound {
  TimelineHistory history;
};

// Once per start, when loading ended; until then the node serves nothing and takes part in gossip only.
struct DatasetLoaded {
  enum class Outcome {
    kNothing,  // nothing was found, or nothing was to be loaded
    kPartial,  // data that may lack the newest writes: a snapshot, a log that was not synced
    kComplete  // everything that was ever acknowledged: a save at shutdown, a log synced on each write
  };
  Outcome outcome = Outcome::kNothing;
  ReplOffset offset;  // position in the replication stream of what was loaded
  SlotSet non_empty;  // slots that hold keys
  // Not written under our last generation: the offset may be of another history than that of our replicas.
  bool outdated = false;
  TimelineHistory history = {};
};

// The node takes writes that its files will not have, though these may call themselves complete.
struct FilesEnded {};

// The sync order of a view is done: the whole log is on disk, and replies wait for the disk.
struct LogSynced {
  uint64_t order = 0;
};

// Sent with each change.
struct Fitness {
  bool files_fail = false;  // as a primary, this node refuses writes, since it cannot write its data files
  bool stopping = false;
  bool is_stalled = false;  // as a replica, this node has applied no write for the node timeout
  friend bool operator==(const Fitness&, const Fitness&) = default;
};

// Which slots hold keys now. Sent with each change of emptiness that the runtime notices (at most every 100 ms), and
// always directly before a ClientRequest whose answer depends on it (FlushSlots, SetSlot*, Replicate, Reset).
struct DatasetStatus {
  SlotSet non_empty;
  bool other_databases = false;  // than 0 hold keys
};

// A replica that tells its primary at once how much of the log it has received.
struct ReplicaProgress {
  NodeId node;
  uint64_t boot = 0;
  ReplOffset received;
};

// Sent at most every 100 ms, and at once when `link_up` changes, when an element of `replicas` comes or goes, or, during a manual failover (Effect PauseWrites, or as
// its replica), when the offset changes.
struct ReplicationStatus {
  ReplOffset offset;     // produced (primary) or applied (replica)
  bool link_up = false;  // replica: connected to its primary and in sync (online)
  // Replica: when the last byte came from the primary; meaningful when the link is up.
  Instant last_interaction{};
  // Replica: since when the link is down; nothing if it never was up (or is up).
  std::optional<Instant> down_since;
  // Primary, after PauseWrites: no write is under way any more and `offset` is final.
  bool writes_stopped = false;
  // Replica: it could not apply a write of its primary, and has had no full sync since.
  bool diverged = false;
  // Replica: it receives or loads a full sync.
  bool full_sync = false;
  // Names the data in memory: a random number, new before the data is given up, and at each start whose files may
  // lack an acknowledged write.
  uint64_t boot = 0;
  // Primary: the MemberRule::version that was in force before `offset` was read.
  uint64_t rule_version = 0;
  std::vector<ReplicaProgress> replicas = {};
  TimelineHistory history = {};  // of all that was produced or received
};

// The replica drops its data to load a full sync. It holds no copy until SyncedFrom.
struct DataDropped {};

// A full or partial sync from the primary has completed: from now on our data is that primary's.
struct SyncedFrom {
  NodeId primary;
  TimelineHistory history = {};
};

// What a Valkey primary said on the replication link. Ours say such things on the bus (moves/replicas.cc).
struct PrimaryOrder {
  enum class Kind : uint8_t {
    kImporting,    // `slot` arrives from `node`
    kMigrating,    // `slot` leaves for `node`
    kAssigned,     // `slot` belongs to `node`
    kStable,       // `slot` does not move
    kImportBegun,  // copies of the keys of `slots` arrive, by the `import` of that name
    kImportEnded,  // they are the primary's now, or it has deleted them
    kSyncedAnew,   // what was said before is void
    kTakeOver,     // the primary `node` has stopped, and chose this replica
  };
  Kind kind = Kind::kStable;
  Slot slot = {};
  NodeId node = {};
  std::string import = {};
  SlotSet slots = {};
};

// The process did not run for so long that it may have been replaced: answered by PresenceConfirmed with the same
// number. A later one takes the place of an earlier one.
struct WasAbsent {
  uint64_t number = 0;
  Millis duration{0};
};

// PUBLISH or SPUBLISH by a client of this node, for the members whose link has no light frames.
struct PublishToCluster {
  bool sharded = false;
  std::string channel;
  std::string message;
};

// Pub/sub by light frames since the last such event.
struct LightMessages {
  uint64_t sent = 0;
  uint64_t received = 0;
  uint64_t shard_sent = 0;
  uint64_t shard_received = 0;
  std::vector<NodeId> silent = {};  // these peers owe receipts, so their links may be dead
  friend bool operator==(const LightMessages&, const LightMessages&) = default;
};

using Event = std::variant<Tick, LinkEstablished, LinkFailed, LinkLost, LinkAccepted, MessageReceived, ClientRequest,
                           ConfigChanged, DatasetLoaded, FilesEnded, DatasetStatus, ReplicationStatus, SyncedFrom,
                           WasAbsent, PublishToCluster, LightMessages, DiskStatus, PrimaryOrder, DataDropped, Fitness,
                           FilesFound, PortFailed, SignOfLifeWanted, LogSynced>;

}  // namespace guccho::cluster
