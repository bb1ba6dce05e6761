// Decides when a chain is resumed, and when a new one begins. The old one records until the new one does.
#include "operator/transfer/archive/archiver.h"

#include <fmt/format.h>

#include <ranges>

#include "node/base/clock.h"
#include "operator/transfer/archive/recorder.h"
#include "operator/transfer/backups/lineage.h"
#include "operator/transfer/backups/prune.h"

namespace guccho::transfer {
namespace {

constexpr Millis kArchiverTurn{50};

// The limits keep a restore's time and its temporary files in proportion to the data, and a listing in memory.
bool is_chain_full(const Manifest& base, const Recorder::Standing& standing) {
  constexpr uint64_t kLeastLog = uint64_t{2} << 30;
  constexpr uint64_t kMostSegmentsOfChain = 100'000;
  constexpr size_t kMostWindows = 200;
  const uint64_t factor = base.packing.compresses ? 6 : 2;
  return standing.log_bytes > std::max(kLeastLog, factor * base.bytes()) || standing.windows > kMostWindows ||
         segment_number(standing.last_segment) > kMostSegmentsOfChain;
}

class Archiver {
 public:
  Archiver(Cluster& cluster, Store& store, const ArchiveOrder& order, const Run& run, const std::stop_token& deadline)
      : cluster_(cluster), store_(store), order_(order), run_(run), lasting_{deadline, run.progress, run.patience} {}

  Result<Archived> run() {
    NodeIds nodes;
    Status status = repeat(run_, [&](Attempt& attempt) -> Status {
      const Result<Topology> topology = cluster_.topology(attempt.stop());
      if (!topology) return error_of(topology);
      nodes = node_ids(*topology);
      const Status surveyed = Checkpointer(cluster_, order_.hold, run_).survey(std::nullopt);
      return !surveyed && is_reply(surveyed.error(), "ERR") ? attempt.give_up_unless(surveyed) : surveyed;
    });
    if (status) status = Spool().append("a test of TMPDIR");
    if (status) status = resume(nodes);
    if (status && !chain_.recorder) status = begin_chain();
    while (status && pause_for(run_.stop, kArchiverTurn)) status = look_after_chain();
    const Status ended = end_chain(Recorder::End::kLeaveOpen);
    if (!status || !ended) return error_of(status ? ended : status);
    return Archived{chain_.base.id(), stored_};
  }

 private:
  struct Chain {
    Backup base = {};
    std::unique_ptr<Recorder> recorder = nullptr;  // null: it has ended
    Instant since = monotonic_now();
  };

  Status resume(const NodeIds& nodes) {
    const Result<Catalog> catalog = read_catalog_with_chains(store_);
    if (!catalog) return error_of(catalog);
    const BackupOrder& own = order_.base;
    const std::string id = own.cluster.empty() ? cluster_of_nodes(catalog->backups, nodes) : own.cluster;
    const auto newest_first = std::views::reverse(catalog->backups);
    const auto base = std::ranges::find_if(newest_first, [&](const Backup& each) {
      return each.is_base() && each.cluster == id && each.manifest->series == own.series;
    });
    if (base == newest_first.end() || !base->is_whole() || !base->chain || !base->chain_problem.empty() ||
        base->chain->is_final) {
      return {};
    }
    const Result<ChainReader> reader = ChainReader::open(store_, *base);
    const Result<SegmentHead> head = reader ? reader->read_head(base->chain->last_segment) : error_of(reader);
    if (!head) {
      run_.progress.say("the archive has a gap: " + head.error().text);
      return {};
    }
    auto writer = std::make_unique<ChainWriter>(store_, *base, base->chain->last_segment, *head);
    if (base->manifest->packing != own.packing) return writer->close({}, true);
    run_.progress.say("going on with the chain " + base->id());
    chain_ = {*base,
              std::make_unique<Recorder>(cluster_, *base->manifest, head->moments.back(), order_.hold, lasting_)};
    chain_.recorder->write_to(std::move(writer), head->coverage.newest);
    stored_ = head->coverage.newest;
    return {};
  }

  Status begin_chain() {
    Chain next;
    BackupOrder order = order_.base;
    // Scaling may have replaced most nodes since the last base.
    if (chain_.recorder) order.known_cluster = chain_.base.cluster;
    order.on_cut = [&](const Manifest& cut) {
      next.recorder =
          std::make_unique<Recorder>(cluster_, cut, head_of_base(cut).moments.front(), order_.hold, lasting_);
    };
    Result<Backup> base = back_up(cluster_, store_, order, run_);
    if (!base) return error_of(base);
    if (!next.recorder) return fail("another archiver has just made the base " + base->id());
    next.base = std::move(*base);
    // While the old chain records, its checkpoints are newer than this base.
    next.recorder->write_to(std::make_unique<ChainWriter>(store_, next.base, "", head_of_base(*next.base.manifest)),
                            chain_.recorder ? std::nullopt : std::optional(next.base.time));
    run_.progress.say(
        fmt::format("a chain begins with the base {}, of {} keys", next.base.id(), next.base.manifest->keys()));
    run_.progress.set_checkpoint(std::max(stored_, next.base.time));
    const auto is_settled = [](const Recorder::Standing& standing) { return standing.stored || standing.outcome; };
    while (!is_settled(next.recorder->standing()) && pause_for(run_.stop, kArchiverTurn)) {
    }
    const std::optional<Status> outcome = next.recorder->standing().outcome;
    if (outcome && chain_.recorder) return *outcome;
    (void)end_chain(Recorder::End::kClose);  // the new chain covers its last seconds
    chain_ = std::move(next);
    stored_ = chain_.base.time;
    if (!outcome) prune_old_chains();
    return {};
  }

  Status end_chain(Recorder::End end) {
    if (!chain_.recorder) return fail("the archive has a gap since " + time_text(stored_));
    chain_.recorder->request_end(end);
    while (!chain_.recorder->standing().outcome) pause_for({}, kArchiverTurn);
    const Recorder::Standing last = std::exchange(chain_.recorder, nullptr)->standing();
    stored_ = last.stored.value_or(stored_);
    return *last.outcome;
  }

  // It may remove many files, so it runs beside the rest.
  void prune_old_chains() {
    if (order_.retention.keep == 0 && order_.retention.keep_for == Millis(0)) return;
    if (pruning_.valid() && pruning_.wait_for(Millis(0)) != std::future_status::ready) return;
    PruneOrder order{order_.retention};
    order.retention.cluster = chain_.base.cluster;
    order.retention.series = order_.base.series;
    pruning_ = std::async(std::launch::async, [this, order] {
      Progress unseen([this](const std::string& line) { run_.progress.say(line); });
      const Result<Pruned> pruned = prune(store_, order, wall_now(), {run_.stop, unseen, run_.patience});
      if (!pruned) return unseen.say("pruning failed: " + pruned.error().text);
      for (const std::string& id : pruned->removed) unseen.say("removed " + store_.path_of(id));
      for (const auto& [id, reason] : pruned->held) unseen.say(fmt::format("held {}: {}", store_.path_of(id), reason));
    });
  }

  // A person or a bucket's rule may remove files. Further segments would then be of no use.
  std::optional<std::string> find_missing_file(const std::string& last_segment) {
    const auto age = std::chrono::duration_cast<Millis>(monotonic_now() - chain_.since);
    next_audit_ = monotonic_now() + std::clamp<Millis>(age / 4, std::chrono::seconds(2), std::chrono::minutes(10));
    const Result<std::vector<StoredFile>> files = store_.list_folder(chain_.base.folder);
    if (!files) return std::nullopt;
    std::vector<std::string> names = {chain_.base.name_of(kManifestName)};
    for (const BackupFile& file : chain_.base.manifest->files) names.push_back(chain_.base.name_of(file.name));
    for (const std::string& name : names) {
      if (std::ranges::count(*files, name, &StoredFile::name) == 0) return store_.path_of(name) + " is missing";
    }
    return find_missing_segment(store_, chain_.base, last_segment).value_or(std::nullopt);
  }

  // Fails only if the login is refused.
  Status look_after_chain() {
    const Recorder::Standing standing = chain_.recorder ? chain_.recorder->standing() : Recorder::Standing();
    stored_ = standing.stored.value_or(stored_);
    run_.progress.set_checkpoint(stored_);
    Status status;
    if (standing.outcome) {
      status = end_chain(Recorder::End::kClose);
      delay_next_base(monotonic_now() - chain_.since > std::chrono::minutes(1));
    } else if (chain_.recorder && monotonic_now() >= next_audit_) {
      if (const std::optional<std::string> missing = find_missing_file(standing.last_segment)) {
        run_.progress.say("the archive has a gap: " + *missing);
        chain_.recorder.reset();
      }
    } else if (monotonic_now() >= next_base_ && is_base_due(standing)) {
      status = begin_chain();
      if (!status) run_.progress.say("no new base yet: " + status.error().text);
      if (!status) delay_next_base(false);
    }
    return !status && is_login_refusal(status.error()) ? status : Status();
  }

  bool is_base_due(const Recorder::Standing& standing) const {
    return !chain_.recorder || wall_now() - chain_.base.time >= order_.base_every ||
           is_chain_full(*chain_.base.manifest, standing);
  }

  // Each base costs every shard a snapshot, so the pause doubles while chains fail early.
  void delay_next_base(bool has_lasted) {
    base_pause_ = has_lasted ? Millis(0) : std::clamp<Millis>(2 * base_pause_, Millis(250), std::chrono::minutes(1));
    next_base_ = monotonic_now() + base_pause_;
  }

  Cluster& cluster_;
  Store& store_;
  const ArchiveOrder& order_;
  const Run& run_;
  const Run lasting_;
  Chain chain_;
  UnixMillis stored_{};
  Instant next_audit_{};
  Instant next_base_{};
  Millis base_pause_{0};
  std::future<void> pruning_;
};

}  // namespace

Result<Archived> keep_archive(Cluster& cluster, Store& store, const ArchiveOrder& order, const Run& run,
                              const std::stop_token& deadline) {
  return Archiver(cluster, store, order, run, deadline).run();
}

}  // namespace guccho::transfer
