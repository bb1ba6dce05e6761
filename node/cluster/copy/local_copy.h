// Knows which data this node holds, and how good that copy is. docs/internals/timelines.md has the design.
//
// States:    The copy is loading or loaded. A replica's copy is *partial* if it was loaded from files and has not
//            synced since. A copy is *outdated* if the shard is known to have writes that the copy lacks.
// Messages:  Each heartbeat carries the copy's timeline history, its data generation, and the shard's *root* (the
//            timeline on which the shard's data began). A vote says what the voter last heard from the failed primary.
// Saved:     The state file has the generation, the data's source, the roots, the outdated mark and the last loss.
// Waits:     A copy stays outdated until this node has caught up with its primary, or begins to serve the copy.
#pragma once

#include <compare>
#include <optional>
#include <vector>

#include "node/cluster/common/per_node.h"
#include "node/cluster/context.h"
#include "node/cluster/persisted.h"

namespace guccho::cluster {

// Whether a copy began on the same timeline as its shard's data (kShard) or on a different one (kForeign). kUnknown
// means that one of the two timelines is not known.
enum class Origin : uint8_t { kShard, kForeign, kUnknown };

// The right by which a replica takes over. Only an election shows that its primary had not dropped it.
enum class Mandate : uint8_t { kElection, kOrder };

class LocalCopy : Context {
 public:
  using Context::Context;

  // --- what the runtime reports (reports.cc) ---
  bool is_loaded() const { return is_loaded_; }
  // Returns the slots that hold keys here.
  const SlotSet& non_empty() const { return non_empty_; }
  bool has_other_databases() const { return has_other_databases_; }
  const TimelineHistory& history() const { return history_; }
  TimelineName released_root() const { return released_root_; }
  const ReplicationStatus& replication() const { return replication_; }
  const Fitness& fitness() const { return fitness_; }
  // Returns the time at which the last byte came over the replication link.
  std::optional<Instant> linked_until() const { return linked_until_; }
  void on_event(const FilesFound& e);
  void on_event(const DatasetLoaded& e);
  void on_event(const DatasetStatus& e);
  void on_event(const ReplicationStatus& e);
  void on_event(const Fitness& e) { fitness_ = e; }
  void on_event(const FilesEnded&);
  void on_event(const SyncedFrom& e);
  void on_event(const DataDropped&);

  // --- whose data this is (identity.cc) ---
  const HeldData& held() const { return held_; }
  bool has_generation() const { return generation_.value != 0; }
  // True if this slot owner lost its state file, and so made up a new shard ID. Its replicas still know the real ID.
  bool has_made_up_shard_id() const { return has_made_up_shard_id_; }
  bool is_outdated() const { return outdated_until_.has_value(); }
  void restore(const PersistedData& stored);
  void store(OwnState& state) const;
  void describe(View& view) const;
  void start();
  void on_shard_id(const Node& sender);
  void on_generation(const Node& sender);
  // Marks this copy as outdated: the shard has reached `epoch`, and has writes that the copy lacks.
  void note_outdated(ConfigEpoch epoch);
  // Called when this node's primary has received slots from another shard in `epoch`.
  void note_gained_slots(ConfigEpoch epoch);
  void review_outdated();
  // The `Recovery` class calls these four functions on a primary.
  void begin_generation(bool has_lost_data);
  void disown();
  void serve_after_loss(DataLoss::Kind kind, bool is_accepted);
  void offer_old_files(const Node& new_primary);
  // The `Roles` class calls these five functions when this node's role changes.
  void on_promotion(Mandate mandate);
  void before_following(const Node& primary);
  void on_demotion();
  void on_detach();
  void reset();

  // --- comparing copies (comparison.cc) ---
  Origin origin_of(const TimelineHistory& copy, const Node& primary) const;
  bool holds_nothing_of(const Node& primary) const;
  // Returns whose data this node holds, for the choice of a replica that takes over. A copy from another shard counts
  // as no data. So does an empty keyspace that this node still has from the time when it was a primary.
  HeldData offered_copy() const;
  // Returns `greater` if `first` has the better copy. Either argument may be this node.
  std::partial_ordering rank_copies(const Node& first, const Node& second) const;
  // Returns true if `replica` has synced with `primary`, and has a better copy than `other`.
  bool is_ahead(const Node& replica, const NodeId& primary, const Node& other) const;
  // True if this replica's primary answers on the bus again, and may hold writes that this replica lacks.
  bool primary_is_back_with_more() const;
  bus::GenerationInfo generation_info() const;
  bus::HistoryInfo history_info_for(const Node& receiver) const;
  // Returns the timeline history that the candidate's primary last reported to this voter, and the age of the report.
  std::optional<bus::Witness> witness_for(const Node& candidate) const;

  // --- the roots of the shards (roots.cc) ---
  const bus::ShardRoot& root_of(const Node& primary) const { return roots_[primary]; }
  void on_history(const Node& sender, const bus::HistoryInfo& info);
  // Called when this replica is promoted. Copies the shard's root from the old primary's entry to this node's entry.
  void inherit_root();
  void forget_root(const Node& former_primary) { roots_[former_primary] = {}; }
  // Called when this replica switches to another primary. If the old primary is reachable and has the same data, this
  // copy is redundant. The next full sync is then allowed to discard the copy without first saving it to a file.
  void release_redundant_copy();
  void review_root();

  // --- lost writes (losses.cc) ---
  const DataLoss& last_loss() const { return loss_; }
  void record_loss(DataLoss::Kind kind, uint64_t missed_bytes = 0);
  void note_witness(const bus::Witness& witness) { sightings_.push_back({witness.primary, now() - witness.age}); }
  void forget_witnesses() { sightings_.clear(); }

 private:
  // A timeline history that this replica's primary reported to a voter or to this replica, and the time of the report.
  struct Sighting {
    TimelineHistory history;
    Instant at{};
  };

  DataGeneration next_generation() const;
  void hold(const HeldData& data);
  void hold_own_data() { hold({self_->id, generation_}); }
  void end_outdated();
  bool leaves_emptied_shard(const Node& primary) const;
  void forget_empty_copy(const Node& primary);

  bool must_store_root(const Node& primary) const;
  void set_root(const Node& primary, const bus::ShardRoot& root);
  void rename_root(const Node& primary, TimelineName name);
  void learn_root_of_own_shard(const Node& sender, const bus::ShardRoot& told);

  void note_primary_offset();
  int64_t bytes_missed_while_cut_off(const Sighting& sighting) const;
  int64_t bytes_only_in_stopped_sibling(const Node& sibling) const;
  int64_t missed_bytes() const;
  bool may_lack_last_writes() const;
  void record_loss_by_promotion(Mandate mandate);

  bool is_loaded_ = false;
  SlotSet non_empty_;
  bool has_other_databases_ = false;
  TimelineHistory history_;
  ReplicationStatus replication_;
  Fitness fitness_;
  std::optional<Instant> linked_until_;

  // A primary's data contains its generations from `base_` to `generation_` (generation.h).
  DataGeneration generation_;
  DataGeneration base_;
  bool is_loss_accepted_ = false;
  HeldData held_;
  bool is_partial_ = false;
  bool has_made_up_shard_id_ = false;
  std::optional<ConfigEpoch> outdated_until_;

  PerNode<bus::ShardRoot> roots_;
  TimelineName released_root_;

  DataLoss loss_;
  // The highest offset that the primary reported in a heartbeat while the replication link was down. It is recorded
  // only if the two nodes' timeline histories show no common timeline. Offsets are then the only way to estimate how
  // many bytes of writes this replica missed.
  ReplOffset primary_reached_;
  std::vector<Sighting> sightings_;
};

}  // namespace guccho::cluster
