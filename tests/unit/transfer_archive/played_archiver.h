// Clusters of one shard, and archivers without threads or sockets. Their decisions and their files are the product's.
#pragma once

#include "operator/transfer/archive/chain_writer.h"
#include "operator/transfer/archive/label_clock.h"
#include "operator/transfer/archive/leadership.h"
#include "operator/transfer/backups/chain_tips.h"
#include "tests/unit/transfer_backups/memory_store.h"

namespace guccho::transfer {

struct PlayedCluster {
  NodeIds nodes;
  std::string root;
  std::vector<std::string> timelines;
  int64_t fork = 0;  // of the last timeline
  std::string log = {};

  ClusterIdentity identity() const { return {nodes, {root}, {timelines.back()}}; }
};

// The facts of a checkpoint.
struct Truth {
  const PlayedCluster* cluster = nullptr;
  Instant taken{};
  UnixMillis label{};
  std::string timeline = {};
  std::string log = {};
  std::string chain = {};  // these two once it is stored
  std::string cluster_id = {};
};

class PlayedArchiver {
 public:
  static constexpr uint64_t kKeys = 3;

  PlayedArchiver(MemoryStore& store, std::vector<Truth>& stored) : store_(store), stored_(stored) {}

  Millis clock_error{0};
  bool hangs = false;

  bool runs() const { return cluster_ != nullptr; }
  const PlayedCluster* cluster() const { return cluster_; }
  // Empty: it has none.
  std::string chain() const { return writer_ ? writer_->base().id() : ""; }

  // `name` is its --cluster-id, and may be empty.
  void start(const PlayedCluster& cluster, std::string name) {
    kill();
    cluster_ = &cluster;
    cluster_id_ = name_ = std::move(name);
    may_resume_ = true;
  }
  void kill() {
    cluster_ = nullptr;
    writer_.reset();
    waiting_.clear();
    hangs = false;
  }
  void stop() {
    end_chain();
    kill();
  }

  // Returns true if it would prune now.
  bool turn(Instant now, bool wants_base) {
    if (writer_) take_checkpoint(now);
    if (!store_waiting()) return false;
    if (std::exchange(is_broken_, false)) end_chain();
    if (!writer_ && std::exchange(may_resume_, false)) return resume(now), !cluster_id_.empty();
    return (!writer_ || wants_base || clock_->is_ahead()) && begin_chain(now);
  }
  Retention retention(size_t keep) const {
    return {.cluster = cluster_id_, .series = "archive", .keep = keep, .live_chains = {chain()}};
  }

 private:
  UnixMillis wall() const { return store_.now + clock_error; }

  void resume(Instant now) {
    const Catalog catalog = *read_catalog_with_chains(store_);
    if (cluster_id_.empty()) cluster_id_ = cluster_id_of(catalog.backups, cluster_->identity());
    const Backup* base = chain_to_continue(catalog, cluster_id_, "archive", {}, wall());
    if (base == nullptr) return;
    const std::string& last = base->chain->last_segment;
    open(*base, last, *ChainReader::open(store_, *base)->read_head(last), now);
  }

  bool begin_chain(Instant now) {
    if (store_.is_full) return false;
    end_chain();
    const BackupFile place{.name = "",
                           .sha256 = "",
                           .slots = {},
                           .node = "",
                           .history = cluster_->timelines.back(),
                           .offset = std::ssize(cluster_->log),
                           .root = cluster_->root,
                           .timelines = cluster_->timelines};
    const Manifest manifest = store_.add({.id = fmt::format("chain-{}", stored_.size()),
                                          .series = "archive",
                                          .time = wall(),
                                          .files = {place},
                                          .cluster = cluster_id_,
                                          .is_cluster_named = !name_.empty(),
                                          .nodes = cluster_->nodes,
                                          .is_base = true},
                                         kKeys);
    cluster_id_ = manifest.cluster;
    stored_.push_back({cluster_, now, manifest.time, place.history, cluster_->log, manifest.id, cluster_id_});
    open({.folder = manifest.id, .files = {}, .manifest = manifest}, "", head_of_base(manifest), now);
    return true;
  }

  void open(const Backup& base, const std::string& last, const SegmentHead& head, Instant now) {
    writer_.emplace(store_, base, last, head);
    clock_.emplace(head.coverage.newest, now);
    timeline_ = head.moments.back().shards[0].history;
    handed_over_ = head.moments.back().shards[0].offset;
    is_broken_ = false;
  }

  // A node knows only its last failover.
  void take_checkpoint(Instant now) {
    const std::vector<std::string>& timelines = cluster_->timelines;
    if (timeline_ != timelines.back()) {
      is_broken_ = timelines.size() < 2 || timeline_ != timelines[timelines.size() - 2] ||
                   cluster_->fork < writer_->base().manifest->files[0].offset;
      if (is_broken_) return;
      std::erase_if(waiting_, [&](const Truth& each) { return std::ssize(each.log) > cluster_->fork; });
      handed_over_ = std::min(handed_over_, cluster_->fork);
      timeline_ = timelines.back();
    }
    waiting_.push_back({cluster_, now, clock_->label(wall(), now), timeline_, cluster_->log, chain(), cluster_id_});
  }

  bool store_waiting() {
    static const std::string kAllSlots = all_slots().str();
    if (waiting_.empty()) return true;
    const std::string bytes = waiting_.back().log.substr(static_cast<size_t>(handed_over_));
    const auto file = std::make_shared<Spool>();
    SegmentDraft draft{.parts = {{{.offset = handed_over_, .bytes = bytes.size()}, file}}};
    for (const Truth& each : waiting_)
      draft.moments.push_back({{each.label}, {{0, each.timeline, std::ssize(each.log), kAllSlots, kKeys}}});
    if (!file->append(bytes) || !writer_->append(draft)) return false;
    handed_over_ = std::ssize(waiting_.back().log);
    stored_.insert(stored_.end(), waiting_.begin(), waiting_.end());
    waiting_.clear();
    return true;
  }

  void end_chain() {
    if (writer_ && store_waiting()) (void)writer_->close();
    writer_.reset();
    waiting_.clear();
  }

  MemoryStore& store_;
  std::vector<Truth>& stored_;
  const PlayedCluster* cluster_ = nullptr;
  std::string name_;
  std::string cluster_id_;
  bool may_resume_ = false;
  bool is_broken_ = false;
  std::optional<ChainWriter> writer_;
  std::optional<LabelClock> clock_;
  std::string timeline_;
  int64_t handed_over_ = 0;
  std::vector<Truth> waiting_;
};

}  // namespace guccho::transfer
