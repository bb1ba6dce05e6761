// Choosing the files, checking them, and writing their keys.
#include "operator/transfer/backups/restore.h"

#include <fmt/format.h>

#include <algorithm>
#include <deque>

#include "operator/transfer/target/key_writer.h"
#include "operator/transfer/target/target.h"

namespace guccho::transfer {
namespace {

using MarkState = IntakeMark::State;

// Each reader has its own connection and buffers for every primary.
constexpr size_t kMostReaders = 4;

struct Origin {
  std::string id;
  std::vector<Input> inputs;

  std::string name() const {
    std::string text = id;
    for (const Input& input : inputs) text += fmt::format(" {} {}", input.file.name, input.file.size);
    return text;
  }
  uint64_t bytes() const {
    uint64_t sum = 0;
    for (const Input& input : inputs) sum += input.file.size;
    return sum;
  }
};

Result<Origin> plain_files(const Catalog& catalog, const Store& store) {
  Origin out;
  for (const StoredFile& file : catalog.other) {
    if (file.name.contains(".incr.aof")) {
      return fail(store.path_of(file.name) +
                  ": an append-only file has writes that no RDB file has. Give one RDB file, made by SAVE");
    }
    const bool is_unfinished = file.name.starts_with("temp-");  // of redis-server's own saves
    if (file.name.empty() || (file.name.ends_with(".rdb") && !file.name.contains('/') && !is_unfinished))
      out.inputs.push_back({file});
  }
  if (out.inputs.empty()) return fail(store.path_of("") + ": there is no backup and no file *.rdb");
  return out;
}

Result<Origin> find_origin(const Catalog& catalog, const Store& store, const std::string& id) {
  if (catalog.backups.empty() && id.empty()) return plain_files(catalog, store);
  const Result<const Backup*> backup = choose(catalog, store, {.id = id});
  Result<std::vector<Input>> inputs = backup ? inputs_of(**backup, store) : error_of(backup);
  if (!inputs) return error_of(inputs);
  return Origin{(*backup)->id(), std::move(*inputs)};
}

class Restorer {
 public:
  Restorer(Store& store, Cluster& cluster, const RestoreOrder& order, Origin origin)
      : store_(store),
        cluster_(cluster),
        order_(order),
        origin_(std::move(origin)),
        claim_(origin_.name(), MarkState::kRestoring, order.replaces) {}

  Status try_once(Attempt& attempt) {
    Result<Target> target = Target::open(cluster_, attempt);
    if (!target) return error_of(target);
    result_ = {.id = origin_.id, .keys = target->keys()};
    const auto is_complete = [&](const Shard& shard) {
      return shard.mark.state == MarkState::kComplete && claim_.is_ours(shard.mark);
    };
    // A failover may have brought a shard back that lacks the last keys.
    const bool is_partial = target->has(MarkState::kRestoring);
    if (!is_partial && (is_written_ || std::ranges::any_of(target->shards(), is_complete))) return target->release();
    if (order_.only_if_empty && !is_partial && target->keys() != 0) {
      result_.outcome = Restored::Outcome::kHadKeys;
      return target->has(MarkState::kComplete) ? target->release() : Status();
    }
    Status status = attempt.give_up_unless(claim_.check(*target));
    if (status) status = check_files(attempt);
    if (status) status = attempt.give_up_unless(check_room(target->shards(), counts_));
    if (status) status = claim_.renew(*target, attempt);
    if (status) status = write_keys(*target, attempt);
    return status ? finish(*target, attempt) : status;
  }

  const Restored& result() const { return result_; }

 private:
  // work(first, step) takes every step-th file.
  Status share_files(std::string_view phase, Attempt& attempt, const std::function<Status(size_t, size_t)>& work) {
    attempt.progress().begin(phase, Progress::Unit::kBytes, origin_.bytes());
    const size_t readers = std::min(origin_.inputs.size(), kMostReaders);
    return attempt.run_at_once(readers, [&](size_t first) { return work(first, readers); });
  }

  Status check_files(Attempt& attempt) {
    if (!counts_.empty()) return {};
    for (const Input& input : origin_.inputs) counts_.push_back(&censuses_.emplace_back(input.slots()));
    return share_files("checking", attempt, [&](size_t first, size_t step) {
      Status status;
      for (size_t i = first; i < origin_.inputs.size() && status; i += step) {
        status = read_input(store_, origin_.inputs[i], censuses_[i], {attempt.stop(), attempt.progress()});
      }
      return attempt.give_up_unless(status);
    });
  }

  Status write_keys(const Target& target, Attempt& attempt) {
    Feed eraser(cluster_, target.shards(), attempt);
    eraser.clear(all_slots());
    if (order_.replaces) eraser.add_to_all(Words{"FUNCTION", "FLUSH"});
    if (Status erased = eraser.settle(); !erased) return erased;
    return share_files("writing", attempt, [&](size_t first, size_t step) {
      Feed feed(cluster_, target.shards(), attempt);
      for (size_t i = first; i < origin_.inputs.size() && feed.status(); i += step) {
        KeyWriter writer(feed, origin_.inputs[i].slots(), KeyWriter::Keys::kAbsent);
        const Status read = read_input(store_, origin_.inputs[i], writer, {attempt.stop(), attempt.progress()});
        if (!read && feed.status()) return attempt.give_up_unless(read);
        writer.flush();
      }
      return feed.settle();
    });
  }

  Status finish(Target& target, Attempt& attempt) {
    constexpr Millis kForReplicas{20'000};
    if (Status asked = target.ask_all({"CLUSTER", "INTAKE", "GET"}); !asked) return asked;
    uint64_t expected = 0;
    for (const Census* count : counts_) expected += count->keys();
    if (target.keys() != expected) {
      const char* hint = origin_.inputs.size() > 1 && origin_.id.empty() ? ". Do two files have the same keys?" : "";
      return attempt.give_up(
          fmt::format("the files have {} keys, and the cluster has {}{}", expected, target.keys(), hint));
    }
    result_.keys = expected;
    attempt.progress().begin("replicating", Progress::Unit::kKeys, 0);
    Status status = target.set_states([](const Shard&) { return MarkState::kComplete; });
    if (status) status = status_of(target.wait_for_replicas(kForReplicas));
    is_written_ = status.has_value();
    return status ? target.release() : status;
  }

  Store& store_;
  Cluster& cluster_;
  const RestoreOrder& order_;
  const Origin origin_;
  Claim claim_;
  std::deque<Census> censuses_;
  std::vector<const Census*> counts_;
  bool is_written_ = false;
  Restored result_;
};

}  // namespace

Result<Restored> restore(Store& store, Cluster& cluster, const RestoreOrder& order, const Run& run) {
  const Result<Catalog> catalog = read_catalog(store);
  if (!catalog) return error_of(catalog);
  if (order.may_be_missing && catalog->backups.empty() && catalog->other.empty())
    return Restored{Restored::Outcome::kNoBackup};
  Result<Origin> origin = find_origin(*catalog, store, order.id);
  if (!origin) return error_of(origin);
  Restorer restorer(store, cluster, order, std::move(*origin));
  if (const Status done = repeat(run, std::bind_front(&Restorer::try_once, &restorer)); !done) return error_of(done);
  return restorer.result();
}

}  // namespace guccho::transfer
