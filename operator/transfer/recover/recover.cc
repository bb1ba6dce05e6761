// A file is read and checked whole before its first key is written. Each key is one RESTORE, so a kill leaves no key
// half-written, and the next run finds the written ones equal.
#include "operator/transfer/recover/recover.h"

#include <algorithm>
#include <optional>

#include "node/commands/log_notes.h"
#include "operator/transfer/merge/merge.h"

namespace guccho::transfer {
namespace {

uint64_t hash_of(const Payload& payload) {
  constexpr uint64_t kOddNumber = 0x9e3779b97f4a7c15;
  return std::hash<std::string>()(payload.key) + payload.facts.db * kOddNumber;
}

// Files of 0.4.0 do not tell.
std::string reason_by_name(std::string_view name) {
  if (name.starts_with("slots-")) return "another node has taken slots without their keys";
  return name.starts_with("copy-") ? "the primary lacked data of this node" : "a failover has undone these commands";
}

KeyState state_of(LiveKey live) {
  if (live == LiveKey::kAbsent) return KeyState::kAbsent;
  return live == LiveKey::kEqual ? KeyState::kEqual : KeyState::kDifferent;
}

class Recovery {
 public:
  Recovery(Cluster& cluster, const RecoverOrder& order, const Run& run) : cluster_(cluster), order_(order), run_(run) {}

  RecoveredFile take(const SetAsideFile& file, bool is_last) {
    out_ = {file, reason_by_name(file.name)};
    if (file.has_only_commands()) return out_;
    Status status = repeat(run_, [this](Attempt& attempt) { return read_file(attempt); });
    if (status) status = note_deleted();
    if (status) status = merge(is_last);
    if (!status) out_.error = status.error().text;
    has_failed_ |= !status;
    return out_;
  }

 private:
  void take_field(std::string_view name, std::string_view value) {
    if (name == commands::kSetAsideField) out_.reason = value;
    if (name != commands::kDeletedKeyField || !deleted_) return;
    const Database db(static_cast<uint16_t>(number_in(value)));
    // The names wait in a temporary file, as keys without a value.
    if (deleted_sink_->select(db.value)) (void)deleted_sink_->string_record(value.substr(value.find(' ') + 1), "", {});
  }

  Status read_file(Attempt& attempt) {
    deleted_sink_.reset();
    out_.superseded = 0;
    Payloads& payloads = payloads_.emplace(order_.selection, false);
    deleted_sink_ = deleted_.emplace(order_.selection, false).sink(all_slots());
    payloads.pass_fields([this](std::string_view name, std::string_view value) { take_field(name, value); });
    payloads.leave_out([this](const Payload& payload) {
      const bool is_superseded = std::ranges::binary_search(in_newer_files_, hash_of(payload));
      out_.superseded += is_superseded ? 1U : 0U;
      return is_superseded;
    });
    const std::unique_ptr<KeySink> sink = payloads.sink(all_slots());
    RdbInput input(out_.file.name, *sink, out_.file.bytes);
    attempt.progress().begin("reading", Progress::Unit::kBytes, out_.file.bytes);
    const auto feed = [&input](std::string_view bytes) { return input.feed(bytes); };
    if (Status read = read_set_aside_file(cluster_, out_.file, attempt, feed); !read) return read;
    const Status whole = input.finish();
    return attempt.give_up_unless(whole ? payloads.finish() : whole);
  }

  void note(const Payload& payload, KeyState state) {
    constexpr size_t kMaxExamples = 3;
    RecoveredFile::Keys& keys = out_.keys.at(static_cast<size_t>(state));
    if (keys.count++ < kMaxExamples) keys.examples.push_back(quoted_key(payload.key));
    if (order_.on_key) order_.on_key(out_.file, state, payload.db(), payload.key);
  }

  Status note_deleted() {
    if (!deleted_) return {};
    if (Status finished = deleted_->finish(); !finished) return finished;
    return deleted_->for_each_batch([this](const std::vector<Payload>& batch) {
      for (const Payload& payload : batch) note(payload, KeyState::kDeleted);
      return Status();
    });
  }

  // After a newer file has failed, this one's values might take the place of better ones.
  Status merge(bool is_last) {
    if (!payloads_) return {};
    const auto compared = [this, is_last](const Payload& payload, LiveKey live) {
      note(payload, state_of(live));
      if (!is_last) in_newer_files_.push_back(hash_of(payload));
    };
    const bool writes = order_.applies && !has_failed_;
    const MergeOrder order{.selection = order_.selection,
                           .overwrites = order_.overwrites,
                           .may_evict = false,
                           .returns_own_keys = true,
                           .on_compared = compared,
                           .only_compares = !writes};
    const Result<Merged> merged = merge_keys(*payloads_, cluster_, order, run_);
    std::ranges::sort(in_newer_files_);
    if (!merged) return error_of(merged);
    out_.expired = merged->expired;
    out_.written = writes ? merged->keys : 0;
    if (writes || !order_.applies) return {};
    return fail("its keys were not written, since a newer file has failed. --file selects this one alone");
  }

  Cluster& cluster_;
  const RecoverOrder& order_;
  const Run& run_;
  std::vector<uint64_t> in_newer_files_;  // hashes of their keys; sorted between two files
  bool has_failed_ = false;

  // Of the present file.
  RecoveredFile out_;
  std::optional<Payloads> payloads_;
  std::optional<Payloads> deleted_;
  std::unique_ptr<KeySink> deleted_sink_;
};

}  // namespace

std::vector<RecoveredFile> recover(Cluster& cluster, const std::vector<SetAsideFile>& files, const RecoverOrder& order,
                                   const Run& run) {
  Recovery recovery(cluster, order, run);
  std::vector<RecoveredFile> out;
  out.reserve(files.size());
  for (const SetAsideFile& file : files) out.push_back(recovery.take(file, &file == &files.back()));
  return out;
}

}  // namespace guccho::transfer
