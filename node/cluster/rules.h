// The rules of membership, one file each; this is their index. Internal to node/cluster.
#pragma once

#include <compare>

#include "node/cluster/core.h"
#include "node/cluster/health_note.h"
#include "node/cluster/tally.h"

namespace guccho::cluster {

// links.cc: connections to peers.
void on_event(Core& c, const LinkEstablished& e);
void on_event(Core& c, const LinkFailed& e);
void on_event(Core& c, const LinkLost& e);
void maintain_link(Core& c, Node& n);
void open_link(Core& c, Node& node);
// When a node that does not answer may be looked for by its host name; nothing: it has none, or it answers.
std::optional<Instant> name_due(const Core& c, const Node& n);

// heartbeat.cc: PING, PONG, MEET on their way out.
bus::Header make_header(Core& c, bus::MessageType type, const Node* to);
void send_message(Core& c, LinkId link, bus::Message message);
void send_to(Core& c, Node& node, bus::Message message);  // does nothing while the link is not open
void send_heartbeat(Core& c, LinkId link, bus::MessageType type, Node* to);
// Answers a PING or MEET.
void send_pong(Core& c, LinkId link, Node* to, const bus::PingBody& ping);
// Tells a banned node that we forget it, and closes the link behind that message.
void send_farewell(Core& c, Node& node);
// A PING or PONG that tells of nobody but us.
void send_greeting(Core& c, LinkId link, bus::MessageType type, Node* to);
void send_ping(Core& c, Node& node);
// These two send nothing to a node that would not understand the note.
void send_note(Core& c, Node& to, const HealthNote& note);
void send_note(Core& c, LinkId link, const Node& to, const HealthNote& note);
void broadcast(Core& c, bus::MessageType type, const bus::Body& body);
// A PONG to all, so that they learn of our new role or slots at once.
void broadcast_pong(Core& c);
void repeat_meet(Core& c, Node& n);
void ping_if_due(Core& c, Node& n);
// The one not heard from longest among a few.
void ping_at_random(Core& c);

// gossip_choice.cc: which nodes a heartbeat tells of.
std::vector<bus::Gossip> choose_gossip(Core& c, const Node* to);
// These two add entries to the result of choose_gossip(). A node asks by telling that it does not reach another one.
void add_answers(Core& c, const bus::PingBody& ping, std::vector<bus::Gossip>& gossip);
void add_questions(Core& c, std::vector<bus::Gossip>& gossip);
// Adds entries by which the receiver of a MEET can tell that the sender is of its own cluster.
void add_slot_owners(Core& c, std::vector<bus::Gossip>& gossip);

// flat_bus.cc: in a large cluster, regular heartbeats pass only within a shard and with the voters.
bool are_of_one_shard(const Node& a, const Node& b);
// Whether the node gets regular heartbeats.
bool is_watched(Core& c, const Node& n);
// The time that a peer has for its answer. It is the node timeout, except while a large cluster forms or is overloaded.
Millis peer_timeout(const Core& c);
// The silence after which the node is suspected. It is at most peer_timeout().
Millis silence_timeout(Core& c, const Node& n);
// A watched node that has answered before gets its next PING after this instant.
Instant ping_due_after(Core& c, const Node& n, Instant answered);
// Between two attempts to connect.
Micros reconnect_pause(Core& c, const Node& n);
// With each view.
void update_digests(Core& c);
Micros repeat_period(const Core& c, Millis shortest);  // of a request that has no answer yet
void flat_bus_tick(Core& c);
void note_announced(Core& c);
// After the heartbeat's other parts were taken in.
void on_flat_heartbeat(Core& c, Node& sender, const bus::Message& m);
// The node gets a PING, at once or with the next batch.
void push_news(Core& c, Node& n);
// After each event.
void send_news(Core& c);

// peers.cc: all that a tick does for each peer.
void peers_tick(Core& c);

// packet.cc: messages on their way in.
void on_event(Core& c, const MessageReceived& e);

// handshake.cc: how nodes meet, and how addresses are learnt.
// A handshake is given up after T, but not sooner than a second: the other side may be starting.
Millis handshake_timeout(const Core& c);
// `expected`: who must answer there; null: whoever does.
OrRefusal<void> start_handshake(Core& c, const std::string& ip, uint16_t port, uint16_t bus_port,
                                const NodeId& expected);
void on_meet(Core& c, const MessageReceived& e);
// What opens the dialogue on a new link. Nobody is told of this cluster before it is known who answers.
void greet(Core& c, Node& node);
// False: it did not complete the handshake. It may go on, or have ended (then the node is gone).
bool on_handshake_pong(Core& c, Node& node, const MessageReceived& e);
void learn_own_address(Core& c, const MessageReceived& e);
void update_address(Core& c, Node& sender, const MessageReceived& e);
bool handshake_expired(const Core& c, const Node& n);
void apply_announce(Core& c);

// admission.cc: a node that serves alone, and who may join whom.
bool is_lone(const Core& c);
bool knows_members(const Core& c);
// After each event.
void review_loneness(Core& c);
// A PING of a node that is not known here.
void on_strangers_ping(Core& c, const bus::Header& h);
// A lone node that has keys takes all slots.
void before_handshake(Core& c);
// Whether admits() may refuse somebody, so that a handshake must ask who is there before it sends MEET.
bool may_refuse(const Core& c);
// Whether the sender may become a member. The log names a refusal.
bool admits(Core& c, const bus::Header& h);
// Whether the sender knows another owner of a slot than this node does. The sender must be a stranger.
bool disputes_slots(const Core& c, const bus::Header& h);
bool has_node_in_common(const Core& c, const bus::Message& heartbeat);
// Whether the message comes from another cluster that has slots of this one. The log names the refusal.
bool is_from_rival_cluster(Core& c, const bus::Message& m);
void report_rival_cluster(Core& c, std::string_view node);

// incarnation.cc: one node ID, one process.
// Returns false if the message must be ignored. The sender is a known node.
bool admits_process(Core& c, Node& sender, const MessageReceived& e);
// After each event.
void review_rejections(Core& c);

// gossip.cc: gossip entries and extensions on their way in.
void on_gossip(Core& c, Node* sender, const bus::PingBody& body);
void on_extensions(Core& c, Node& sender, const bus::Extensions& x);

// failure.cc: PFAIL and FAIL.
void on_evidence_of_death(Core& c, Node& node, const char* evidence);
void suspect(Core& c, Node& node, const std::string& why);
void detect_failure(Core& c, Node& n);
void add_failure_report(Core& c, Node& about, const NodeId& reporter);
void remove_failure_report(Core& c, Node& about, const NodeId& reporter);
size_t count_failure_reports(Core& c, Node& about);
void mark_failed_if_agreed(Core& c, Node& node);
void on_reachable(Core& c, Node& node);
void on_fail_message(Core& c, Node& sender, const NodeId& about);

// voters.cc: who votes, and by how many.
bool is_voter(Core& c, const Node& node);
// Of a joint list, these two count the list alone. Decisions use a Tally.
size_t voter_count(Core& c);
size_t quorum(Core& c);
// Both hold while the list is joint.
bool votes_by_list(const Core& c);
bool votes_by_primaries(const Core& c);
// Fewer than three voters: nobody is elected by vote, but for a handover on which both agree.
bool is_small_list(const Core& c);
// Such a list, and not even its successor can be decided without us.
bool decides_nothing_without_us(const Core& c);
// Whose suspicions make a node FAIL, and how many of them: the voters; with a small list the slot-owning primaries, as
// in Redis. Nobody is elected on their word there, and clients learn who is gone.
bool is_judge(Core& c, const Node& node);
size_t judges_needed(Core& c);
// We accepted such a list; whether it was decided is not known yet. Until then we neither vote nor stand.
bool accepted_small_list(const Core& c);
// Nobody is elected by vote: a small list, or fewer than three slot-owning primaries that vote.
bool no_automatic_failover(Core& c);
// Does whoever can be elected need one of the voters that we have just `heard`? Of those, the `steady` ones count by
// our list and are not on the way to another (is_steady_voter in electorate.h).
bool meets_every_majority(const Core& c, const Tally& heard, const Tally& steady);

// The voters that this node reaches are a majority.
bool reaches_quorum(Core& c);

// shard_wait.cc: each tick.
void review_shard_wait(Core& c);

// electorate.cc: agreement on the voter list.
void electorate_tick(Core& c);
// False: the sender is asked for its ledger, and the list has to wait for that.
bool knows_history_of(Core& c, Node& sender, const bus::VoterList& list);
void on_voter_list(Core& c, const Node& sender, const bus::VoterList& list);
void on_electorate_message(Core& c, Node& sender, const bus::ElectorateBody& body);
// CLUSTER FORGET must wait: without this voter's answer the list could not be changed any more.
bool is_vote_needed(Core& c, const Node& node);
// So many voters are known no more that the list can never change: what an administrator can do about it.
void report_lost_voters(Core& c);
// An administrator's word in place of the majority that is gone (CLUSTER FAILOVER TAKEOVER at the primary). False:
// there is a majority, or voters that may come back, or no list.
bool found_list_again(Core& c);
// Replaces the list without asking anybody: by one without these voters, and without the forgotten ones.
void drop_voters(Core& c, const std::vector<NodeId>& ended);

// forgotten_votes.cc: a voter that lost its memory. Each tick, while we are unsure.
void remember_if_harmless(Core& c);
// A primary of a small cluster that knows no voter list any more and has heard of none: others may have elected
// another.
bool may_be_replaced_unseen(Core& c);

// voting.cc: the voter's side of an election.
void on_auth_request(Core& c, Node& sender, const bus::Message& request);

// election_timing.cc: when a replica asks for votes. The functions about siblings need a known primary.
Millis jitter(Core& c, Millis most);
std::vector<Node*> electable_siblings(const Core& c);
uint32_t rank_among_siblings(const Core& c);
// The replicas of the failed shards whose turns follow that of this shard.
std::vector<Node*> next_candidates(const Core& c);
// For how long the votes of an attempt count.
Millis election_deadline(const Core& c);
// Ends an attempt that has failed, and makes sure that one is scheduled.
void schedule_election(Core& c, bool is_forced);

// copy_age.cc: whether a copy is too old to be elected.
// Call it before Node::heard is updated.
void note_serving(Core& c, Node& primary);
// This replica's copy is too old if its primary has served within this time. Zero for a fresh copy.
std::chrono::seconds needed_silence(const Core& c);
bool has_served_within(const Core& c, const Node& primary, const Node& replica, Micros time);
// Returns the reason for the log, or null if this replica may stand.
const char* data_too_old(const Core& c);

// reelection.cc: a primary ends the election of a failed candidate.
void tell_of_failed_candidates(Core& c);
void learn_of_failed_candidates(Core& c, const bus::Ledger& ledger);
// After each event.
void run_reelection(Core& c);
void on_reelection_request(Core& c, Node& sender, const bus::Claim& claim);
void on_reelection_answer(Core& c, const Node& sender, const bus::Message& m);

// election.cc: the candidate's side.
void on_auth_ack(Core& c, Node& sender, const bus::Message& m);
bool stands_for_election(Core& c);  // of a replica that knows its primary
void run_election(Core& c);
// This replica has asked for votes, and may still win by them.
bool awaits_votes(const Core& c);
void take_over(Core& c, const std::string& reason);

// manual_failover.cc
void on_manual_start(Core& c, Node& sender);
void on_paused_primary(Core& c, ReplOffset offset);
void manual_failover_tick(Core& c);
void end_manual_failover(Core& c);
Answer request_failover(Core& c, const request::Failover& order);

// answers.cc
// Returns nullopt if no answer is awaited, or if the judges know of its delay.
std::optional<Instant> answer_late_at(const Core& c, const Node& n);
void spread_late_answer(Core& c, Node& n);
void on_late_answer(Core& c, const HealthNote& note);
void on_ping_of_member(Core& c, Node& sender, LinkId link);
void on_no_answer(Core& c, Node& sender);

// port_probes.cc
void on_event(Core& c, const PortFailed& e);
void on_port_fails(Core& c, const HealthNote& note);
void on_probe_request(Core& c, const Node& sender, const HealthNote& note);
void on_port_closed(Core& c, const Node& judge, const HealthNote& note);
// Ignores a link that is no probe.
void note_probe_result(Core& c, LinkId link, bool is_open);
// After each event.
void review_probes(Core& c);

// relief.cc
// This replica takes over when its turn comes, if it is fit.
void offer_relief(Core& c, ReliefCause cause);
// After each event.
void review_relief(Core& c);

// fitness.cc
OrRefusal<void> check_fitness(const Core& c, const Request& request);
bool refuses_meets(const Core& c);

// absence.cc: back after not running for a while.
void on_event(Core& c, const WasAbsent& e);
void on_new_link(Node& node);
void on_pong_of_link(Node& node, const bus::Header& h);
void check_presence(Core& c);
// The first of a step. How long this process stood still is seen by the time since the step before, as ticks come ten
// times a second.
void notice_stand_still(Core& c);
bool has_just_resumed(const Core& c);

// epochs.cc
// This node must keep its epoch, since that is part of a claim.
bool is_moving(const Core& c);
void observe_epochs(Core& c, Node& sender, const bus::Header& h);
void resolve_collision(Core& c, Node& sender, ConfigEpoch epoch);
void on_epoch_request(Core& c, Node& sender, const bus::Claim& claim);
void on_epoch_granted(Core& c, const Node& sender, const bus::Message& m);
// Raises our config epoch without asking. False when it was the greatest already.
bool bump_epoch_without_consensus(Core& c);

// ownership.cc: slots claimed by others, and what follows from losing ours.
void on_role_claim(Core& c, Node& sender, const bus::Header& h);
void on_slot_claims(Core& c, Node& sender, const bus::Header& h);
void send_update(Core& c, Node& to, Node& owner);
// The node that took the place of a primary. It may have gained or given away slots since.
Node* successor_of(const Core& c, const Node& primary);
void on_update(Core& c, const bus::UpdateBody& body);
void release_unclaimed(Core& c);
void review_spare_keys(Core& c);
void follow(Core& c, Node& primary, const std::string& reason);

// replica_migration.cc
void track_orphans(Core& c);
void migrate_to_orphan(Core& c);

// generation.cc
void on_event(Core& c, const DatasetLoaded& e);
void on_event(Core& c, const FilesEnded& e);
void on_event(Core& c, const SyncedFrom& e);
// The files of this primary looked complete, but the replica has writes that they lack.
void await_better_copy(Core& c, const Node& replica, const TimelineHistory& files);
void load_as_primary(Core& c, const DatasetLoaded& loaded);
void awaiting_tick(Core& c);
void on_generation(Core& c, Node& sender);
bus::GenerationInfo own_generation_info(const Core& c);
void begin_generation_as_primary(Core& c);
Answer accept_loss(Core& c);

// roots.cc: which data a shard should hold.
enum class Origin : uint8_t { kShard, kForeign, kUnknown };
Origin origin_of(const TimelineHistory& copy, const Node& primary);
// This node is a primary, and knows that its copy is the one to serve.
bool has_settled_data(const Core& c);
bool has_announced_move(const Node& source, const Node& target);
bus::HistoryInfo history_info_for(Core& c, const Node& receiver);
void on_history_info(Core& c, Node& sender, const bus::HistoryInfo& info);
// After each event.
void review_root(Core& c);
// This replica has just synced with the primary.
void note_root_of_sync(Core& c, Node& primary);
// Before this node follows another shard. If the keys are safe elsewhere, these let the sync replace the copy.
void release_redundant_copy(Core& c);
void release_moved_copy(Core& c, const Node& target);
std::vector<std::pair<NodeId, bus::ShardRoot>> roots_to_store(Core& c);

// restart_check.cc: a primary with complete files asks its replicas.
void begin_restart_check(Core& c);
// Peers list this replica as a slot owner, in an epoch that it does not remember.
void resume_forgotten_role(Core& c, const bus::UpdateBody& told);
// The same for a primary that has not served since its start.
void resume_forgotten_slots(Core& c, const bus::UpdateBody& told);
// After each event.
void review_restart_check(Core& c);

// copy.cc: how good a replica's copy is.
void on_event(Core& c, const DataDropped& e);
// Before this node follows `primary`.
void forget_empty_copy(Core& c, const Node& primary);
// Whether the slots of this shard have moved away, and `primary` is of another shard.
bool leaves_emptied_shard(Core& c, const Node& primary);
bool holds_nothing_of(const Core& c, const Node& primary);
// The data that this node tells its peers of.
HeldData offered_copy(const Core& c);
// Greater means that the first node has the better copy. Either node may be this one. Without histories that compare,
// the offsets decide, as in Redis.
std::partial_ordering rank_copies(const Core& c, const Node& first, const Node& second);
// Whether `replica` has synced with `primary` and has a better copy than `other`.
bool is_ahead(const Core& c, const Node& replica, const NodeId& primary, const Node& other);
bool receives_copy(const Core& c);
// The primary answers on the bus, and may hold writes that this replica lacks.
bool primary_is_back_with_more(const Core& c);

// lost_writes.cc: whether a node serves less than its shard held.
void note_primary_offset(Core& c, const Node& sender);
// The history that this voter has last heard from the candidate's primary.
std::optional<bus::Witness> witness_for(const Core& c, const Node& candidate);
void record_loss(Core& c, DataLoss::Kind kind, uint64_t missed_bytes = 0);
// Before this replica takes the slots of `primary`.
void record_loss_by_promotion(Core& c, const Node& primary);

// state.cc: is the cluster served, as seen from here?
// Brings the Census up to date. O(nodes) after a change, else O(1).
void count_cluster(Core& c);
void update_state(Core& c);

// requests.cc: what clients ask for.
void on_event(Core& c, const ClientRequest& e);

// --- saving.cc ---
void on_event(Core& c, const DiskStatus& e);
// At the end of a step: fills its persist group.
void save_if_due(Core& c);
// Whether the request is refused while nothing can be saved.
bool needs_disk(const Core& c, const Request& r);

// ledger.cc: the knowledge that travels with each vote and each step of a claim.
void send_claim_message(Core& c, Node& to, bus::ClaimBody::Step step, const bus::Claim& claim = {});
bus::Ledger make_ledger(Core& c);
// And its rosters.
void learn_owners(Core& c, const bus::Ledger& ledger);
// For a node that is about to become a voter: it stands in for the voters before it.
void inherit_promises(Core& c, const bus::Ledger& ledger);
void remember_vote(Core& c, const bus::OpenVote& vote);
// After the claims of a heartbeat were taken in.
void close_votes(Core& c, const Node& sender, const bus::Header& h);
void drop_outdated_votes(Core& c);
// A replica of one of the claim's two nodes that may have been elected. Null: none is known.
const NodeId* possible_winner(Core& c, const bus::Claim& claim);
// A win by this vote would depose the primary. The vote may be about its predecessor.
bool is_against(Core& c, const bus::OpenVote& vote, const Node& primary);
// By these votes, one of this voter's replicas may have been elected, and would vote in its place.
bool may_have_successor(Core& c, const std::vector<bus::OpenVote>& votes, const NodeId& voter);
// Notes the sender's answer, if it counts by our voters.
void note_answer(Core& c, ClaimRound& round, const Node& sender, const bus::Message& m);
Tally count_voters(Core& c, const ClaimRound& round, const std::vector<NodeId>& answers, bool with_self);
bool is_majority(Core& c, const ClaimRound& round, const std::vector<NodeId>& answers, bool with_self);

// claims.cc: a majority of the voters decides that slots change their owner.
// The other nodes of the shard of `primary`: its replicas, and former primaries that do not follow it yet.
std::vector<const Node*> shard_peers(const Core& c, const Node& primary);
// No voter, and no node of the two shards, is known to lack the messages for that.
bool can_confirm(Core& c, const Node& from, const Node& to);
// Why a claim for these two nodes would not be confirmed now. Empty: nothing speaks against it.
std::string obstacle_to_claim(Core& c, const bus::Claim& claim);
// Nothing: the answer comes later.
std::optional<Answer> begin_hand_over(Core& c, RequestId request, const bus::Claim& claim);
void on_claim_message(Core& c, Node& sender, const bus::Message& m);
// The first open claim that names the node. Null: none.
const bus::Claim* claim_about(const Core& c, const NodeId& node);
bool is_open(Core& c, const bus::Claim& claim);
// Whether another node has taken the place of `to`.
bool is_replaced(Core& c, Node& to, const bus::Claim& claim);
void store_claim(Core& c, const bus::Claim& claim);
// After each event.
void review_claims(Core& c);

// roster.cc: a majority of the voters stores which replicas may be elected.
// Of this replica, by the newest roster that it knows.
bool is_member(const Core& c);
bool is_non_member(const Core& c);
bus::Standing own_standing(const Core& c);
bool may_be_elected(const Core& c, const Node& candidate, const bus::Standing& standing);
// With a vote for the candidate, or its promotion.
void void_rosters_of(Core& c, const NodeId& candidate, ConfigEpoch epoch);
// For this candidate's provisional roster.
bus::Roster::Member primary_as_member(const Core& c);
void ask_for_missed_rosters(Core& c);
void learn_rosters(Core& c, const bus::Ledger& ledger);
void propose_roster(Core& c, bool binds, std::vector<bus::Roster::Member> members);
void on_roster_request(Core& c, Node& sender);
void on_roster_stored(Core& c, const Node& sender, const bus::Message& m);
// Before a heartbeat's generation is taken in.
void compare_rosters(Core& c, Node& sender, const bus::GenerationInfo& told);
// Asks the nodes that lack this primary's roster, and counts the answers.
void pursue_roster(Core& c);
void drop_outdated_rosters(Core& c);
// The refusal of an order that could lose acknowledged writes. `way_out` ends its text.
OrRefusal<void> check_promise(const Core& c, std::string_view order, std::string_view way_out);

// members.cc: which replicas a primary waits for.
// After each event.
void review_members(Core& c);
std::optional<std::vector<NodeId>> shown_members(const Core& c);

// arrival.cc: the target's side.
Answer handle(Core& c, const request::ExpectSlots& r);
Answer handle(Core& c, const request::OfferClaim& r);
Answer handle(Core& c, const request::EndArrival& r);
// A peer says that this node has a newer epoch than it knows of.
void on_own_slots(Core& c, const bus::UpdateBody& body);
void on_arrival_query(Core& c, Node& sender, const bus::Claim& claim);
void on_source_idle(Core& c, const Node& sender, const bus::Claim& claim);
// After each event.
void review_arrival(Core& c);

// whole_slots.cc: the source's side, and the switch without a confirmation.
// The source of these slots, if they may be copied here.
OrRefusal<Node*> check_import(Core& c, const SlotSet& slots, const NodeId& from);
Answer handle(Core& c, const request::LeaveSlots& r);
Answer handle(Core& c, const request::ReceiveSlots& r);
Answer handle(Core& c, const request::ClaimReceived& r);
Answer handle(Core& c, const request::GiveSlots& r);
Answer handle(Core& c, const request::KeepSlots& r);
// Answers once our replicas know which slots are ours, or do not say so in time.
void answer_when_known(Core& c, RequestId request, std::string text);
void settle_awaited(Core& c);

// shard_moves.cc: what our replicas know of slots that move.
void tell_moves(Core& c);
void shard_moves_tick(Core& c);
void on_module(Core& c, const Node& sender, const bus::ModuleBody& body);
void inherit_moves(Core& c);
void on_event(Core& c, const PrimaryOrder& e);
// A node took another one's place, and with it the slots that move to or from it.
void replace_in_moves(Core& c, const NodeId& old, const NodeId& successor);

// step_check.cc: invariants that span several parts.
struct Commitments {
  CurrentEpoch last_vote;
  ConfigEpoch config_epoch;
  bool is_primary = false;
};
Commitments commitments_of(const Core& c);
void check_step(const Core& c, const Commitments& before);

// snapshot.cc: Core -> View, Core -> files.
void publish_view(Core& c);
std::string nodes_conf_text(Core& c);

}  // namespace guccho::cluster
