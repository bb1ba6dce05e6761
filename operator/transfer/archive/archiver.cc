// Decides when to stand by, to resume a chain, and to begin a new one. The old chain records until the new one does.
#include "operator/transfer/archive/archiver.h"

#include <fmt/format.h>

#include "node/base/clock.h"
#include "node/base/random.h"
#include "operator/transfer/archive/leadership.h"
#include "operator/transfer/archive/pruner.h"
#include "operator/transfer/archive/recorder.h"
#include "operator/transfer/archive/rivals.h"
#include "operator/transfer/backups/chain_tips.h"
#include "operator/transfer/backups/lineage.h"

namespace guccho::transfer {
namespace {

constexpr Millis kArchiverTurn{50};

// The limits keep a restore's time and its temporary files in proportion to the data, and a listing in memory.
bool is_chain_full(const Manifest& base, const Recorder::Standing& standing) {
  constexpr uint64_t kLeastLog = uint64_t{2} << 30;
  constexpr uint64_t kMostSegmentsOfChain = 100'000;
  constexpr size_t kMostWindows = 200;
  const uint64_t factor = base.packing.compresses ? 6 : 2;
  return standing.log_bytes > std::max(kLeastLog, factor * base.bytes()) || standing.windows.size() > kMostWindows ||
         segment_number(standing.last_segment) > kMostSegmentsOfChain;
}

class Archiver {
 public:
  Archiver(Cluster& cluster, Store& store, const ArchiveOrder& order, const Run& run, const std::stop_token& deadline)
      : cluster_(cluster), store_(store), order_(order), run_(run), lasting_{deadline, run.progress, run.patience} {}

  Result<Archived> run() {
    Status status = repeat(run_, [&](Attempt& attempt) -> Status {
      const Status surveyed = lookout_.survey({});
      return !surveyed && is_reply(surveyed.error(), "ERR") ? attempt.give_up_unless(surveyed) : surveyed;
    });
    if (status) status = Spool().append("a test of TMPDIR");
    if (status) status = look_for_work();
    while (status && pause_for(run_.stop, kArchiverTurn)) status = take_turn();
    if (status && !leaders_chain_.empty()) return Archived{.id = leaders_chain_, .was_standby = true};
    const Status ended = end_chain();
    if (!status || !ended) return error_of(status ? ended : status);
    return Archived{chain_.base.id(), stored_};
  }

 private:
  struct Chain {
    Backup base = {};
    std::unique_ptr<Recorder> recorder = nullptr;  // null: it has ended
    Instant since = monotonic_now();
  };

  // Fails only if the login is refused, or if a named cluster seems to have been made anew.
  Status take_turn() {
    const Cluster::Stranger stranger = cluster_.stranger();
    if (!order_.base.cluster.empty() && stranger.alone_since && monotonic_now() - *stranger.alone_since > run_.patience)
      return fail(stranger.text +
                  ", and no member answers. A new start archives that server under the same --cluster-id");
    if (std::optional<Windows> left = pruner_.poll()) set_windows(std::move(*left));
    const Status status = chain_.recorder ? look_after_chain() : look_for_work();
    if (status) return {};
    problem_ = status.error().text;
    if (!run_.stop.stop_requested()) run_.progress.say("no new base yet: " + problem_);
    delay_next_base(false);
    return is_login_refusal(status.error()) ? status : Status();
  }

  Status look_for_work() {
    constexpr Millis kLookPeriod{250};
    if (monotonic_now() < next_look_) return {};
    next_look_ = monotonic_now() + kLookPeriod;
    // Without an answer, a standby does not know that the leader is gone.
    const Status surveyed = lookout_.survey(news_without_chain());
    if (!surveyed && !leaders_chain_.empty()) return is_login_refusal(surveyed.error()) ? surveyed : Status();
    const std::vector<ArchiverReport> rivals = rivals_.among(lookout_.archivers());
    if (const ArchiverReport* leader = leadership_.find_leader(rivals, monotonic_now()))
      return stand_by(*leader), Status();
    leaders_chain_.clear();
    if (stored_ != UnixMillis()) run_.progress.set_checkpoint(stored_);
    run_.progress.set_problem(problem_);
    if (monotonic_now() < next_base_) return {};
    if (Status resumed = may_resume_ ? resume() : Status(); !resumed || chain_.recorder) return resumed;
    // A full store has no room for a base before that.
    if (std::optional<Windows> left = pruner_.wait()) set_windows(std::move(*left));
    return begin_chain();
  }

  Checkpointer::News news_without_chain() const {
    if (problem_.empty()) return {};
    Checkpointer::News out{.report = own_};
    if (stored_ != UnixMillis()) out.stored = monotonic_now() - (wall_now() - stored_);
    out.report->windows = windows_text(windows_);
    out.report->store_error = problem_.contains(store_.path_of("")) ? problem_ : "";
    return out;
  }

  void stand_by(const ArchiverReport& leader) {
    if (leaders_chain_.empty())
      run_.progress.say("standing by, since another archiver writes the chain " + leader.chain);
    run_.progress.begin("", Progress::Unit::kKeys, 0);
    leaders_chain_ = leader.chain;
    may_resume_ = true;
    problem_.clear();
  }

  Status resume() {
    const Result<Catalog> catalog = read_catalog_with_chains(store_);
    const Result<ClusterIdentity> identity = catalog ? ask_identity(cluster_, run_.stop) : error_of(catalog);
    if (!identity) return error_of(identity);
    may_resume_ = false;
    if (cluster_id_.empty()) cluster_id_ = cluster_id_of(catalog->backups, *identity);
    windows_ = windows_of_series(*catalog, cluster_id_, own_.series);
    const Backup* base = chain_to_continue(*catalog, cluster_id_, own_.series, order_.base.packing, wall_now());
    if (base != nullptr) continue_chain(*base);
    if (!windows_.empty()) prune_old_chains(Millis(0));
    return {};
  }

  void continue_chain(const Backup& base) {
    const Result<ChainReader> reader = ChainReader::open(store_, base);
    const Result<SegmentHead> head = reader ? reader->read_head(base.chain->last_segment) : error_of(reader);
    if (!head) return run_.progress.say("the archive has a gap: " + head.error().text);
    run_.progress.say("going on with the chain " + base.id());
    chain_ = {base, make_recorder(*base.manifest, head->moments.back())};
    chain_.recorder->write_to(std::make_unique<ChainWriter>(store_, base, base.chain->last_segment, *head),
                              head->coverage.newest);
    stored_ = head->coverage.newest;
  }

  std::unique_ptr<Recorder> make_recorder(const Manifest& base, const Moment& last) {
    auto recorder = std::make_unique<Recorder>(cluster_, base, last, own_, order_.hold, lasting_);
    recorder->set_other_windows(all_windows());
    return recorder;
  }

  Status begin_chain() {
    Chain next;
    BackupOrder order = order_.base;
    order.known_cluster = cluster_id_;
    order.on_cut = [&](const Manifest& cut) { next.recorder = make_recorder(cut, head_of_base(cut).moments.front()); };
    Result<Backup> base = back_up(cluster_, store_, order, run_);
    if (!base) return error_of(base);
    if (!next.recorder) return fail("another archiver has just made the base " + base->id());
    next.base = std::move(*base);
    cluster_id_ = next.base.cluster;
    next.recorder->set_other_windows(all_windows());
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
    (void)end_chain();  // the new chain covers its last seconds
    chain_ = std::move(next);
    set_windows(windows_);
    stored_ = chain_.base.time;
    // By then the new chain has overtaken the old one.
    if (!outcome) prune_old_chains(std::chrono::seconds(2));
    return {};
  }

  Status end_chain() {
    if (!chain_.recorder)
      return fail("the archive has a gap" + (stored_ != UnixMillis() ? " since " + time_text(stored_) : ""));
    chain_.recorder->request_end();
    while (!chain_.recorder->standing().outcome) pause_for({}, kArchiverTurn);
    windows_ = all_windows();
    const Recorder::Standing last = std::exchange(chain_.recorder, nullptr)->standing();
    stored_ = last.stored.value_or(stored_);
    return *last.outcome;
  }

  Windows all_windows() const {
    Windows all = chain_.recorder ? chain_.recorder->standing().windows : Windows();
    all.insert(all.end(), windows_.begin(), windows_.end());
    return merge_windows(std::move(all));
  }

  void set_windows(Windows windows) {
    windows_ = std::move(windows);
    if (chain_.recorder) chain_.recorder->set_other_windows(windows_);
  }

  void prune_old_chains(Millis delay) {
    Retention retention = order_.retention;
    retention.cluster = cluster_id_;
    retention.series = own_.series;
    retention.usual_interval = order_.base_every;
    if (chain_.recorder) retention.live_chains = {chain_.base.id()};
    pruner_.request(retention, delay);
  }

  // A person or a bucket's rule may remove files. Further segments would then be of no use.
  void audit_chain(const std::string& last_segment) {
    const auto age = std::chrono::duration_cast<Millis>(monotonic_now() - chain_.since);
    next_audit_ = monotonic_now() + std::clamp<Millis>(age / 4, std::chrono::seconds(2), std::chrono::minutes(10));
    const Result<std::optional<std::string>> missing = find_missing_file(store_, chain_.base, last_segment);
    if (!missing || !*missing) return;
    run_.progress.say("the archive has a gap: " + **missing);
    chain_.recorder.reset();
    if (const Result<Catalog> catalog = read_catalog_with_chains(store_))
      windows_ = windows_of_series(*catalog, cluster_id_, own_.series);
  }

  Status look_after_chain() {
    const Recorder::Standing standing = chain_.recorder->standing();
    stored_ = standing.stored.value_or(stored_);
    problem_.clear();
    run_.progress.set_checkpoint(stored_);
    if (standing.outcome) {
      const Status ended = end_chain();
      delay_next_base(monotonic_now() - chain_.since > std::chrono::minutes(1));
      return !ended && is_login_refusal(ended.error()) ? ended : Status();
    }
    if (leadership_.should_yield(rivals_.among(standing.archivers), monotonic_now())) {
      (void)end_chain();
      may_resume_ = true;
      return look_for_work();
    }
    if (monotonic_now() >= next_audit_ && standing.store_error.empty())
      return audit_chain(standing.last_segment), Status();
    if (monotonic_now() < next_base_ || !is_base_due(standing)) return {};
    if (standing.is_ahead_of_clock) run_.progress.say("the clock has gone back, so a new chain gets its times");
    return begin_chain();
  }

  bool is_base_due(const Recorder::Standing& standing) const {
    return wall_now() - chain_.base.time >= order_.base_every || standing.is_ahead_of_clock ||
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
  const ArchiverReport own_{.id = fmt::format("{:016x}", random_seed()), .series = order_.base.series};
  Checkpointer lookout_{cluster_, order_.hold, run_};  // for the time without a chain
  Rivals rivals_{store_, own_, order_.base.cluster};
  Leadership leadership_{own_.id};
  std::string cluster_id_ = order_.base.cluster;  // empty: the place has no backup of the cluster yet
  std::string leaders_chain_;                     // empty: this archiver is no standby
  std::string problem_;                           // of the last try to begin a chain
  bool may_resume_ = true;                        // false: the newest chain is one that has broken off here
  Chain chain_;
  Windows windows_;  // of the series, without the recorder's new ones
  UnixMillis stored_{};
  Instant next_look_{};
  Instant next_audit_{};
  Instant next_base_{};
  Millis base_pause_{0};
  Pruner pruner_{store_, run_};
};

}  // namespace

Result<Archived> keep_archive(Cluster& cluster, Store& store, const ArchiveOrder& order, const Run& run,
                              const std::stop_token& deadline) {
  return Archiver(cluster, store, order, run, deadline).run();
}

}  // namespace guccho::transfer
