// A part is the keys whose hashes have one remainder.
#include "operator/transfer/restore/log_trial.h"

#include "node/base/crc.h"
#include "operator/transfer/target/key_writer.h"

namespace guccho::transfer {
namespace {

class LogTrial {
 public:
  LogTrial(const ReplayedLog& log, const ScratchOptions& options, TriedKeys* keys, const Run& run)
      : log_(log), options_(options), keys_(keys), run_(run) {}

  Status run() {
    Attempt attempt(run_);
    const auto note = [this](Arguments command) {
      (void)survey_.add(command);  // the replay judges a command that the survey does not know
      return Status();
    };
    Status status = log_.read_commands(note, attempt);
    if (status) status = try_or_halve({});
    if (!status || keys_ == nullptr) return status;
    keys_->before.set_filter([this](Database /*db*/, std::string_view key) { return has({}, key); });
    status = log_.read_base(keys_->before, attempt);
    keys_->before.set_filter(nullptr);
    return status;
  }

 private:
  struct Part {
    uint64_t divisor = 1;
    uint64_t remainder = 0;
  };

  bool has(Part part, std::string_view key) const {
    if (log_.is_replayed && !log_.is_replayed(key)) return false;
    if (survey_.is_linked(key)) return part.remainder == 0;
    return survey_.is_named(key) && (part.divisor == 1 || crc64(0, key) % part.divisor == part.remainder);
  }

  Status try_or_halve(Part part) {
    constexpr uint64_t kMostParts = 64;  // each one reads the whole log
    Status status = try_part(part);
    if (status || !lacks_memory(status.error()) || part.divisor == kMostParts) return status;
    status = try_or_halve({2 * part.divisor, part.remainder});
    return status ? try_or_halve({2 * part.divisor, part.remainder + part.divisor}) : status;
  }

  Status try_part(Part part) {
    Attempt attempt(run_);
    run_.progress.expect_more(log_.bytes);
    const ReplayedLog::IsWanted is_wanted = [&](std::string_view key) { return has(part, key); };
    const Writes write = [&](Feed& feed) {
      feed.divert_indexes([](std::string_view /*catalog*/) {});
      KeyWriter writer(feed, all_slots(), KeyWriter::Keys::kAbsent);
      writer.set_filter([&](Database /*db*/, std::string_view key) { return is_wanted(key); });
      if (Status read = log_.read_base(writer, attempt); !read) return read;
      writer.flush();
      return log_.write_commands(is_wanted, feed, attempt);
    };
    if (keys_ == nullptr) return try_in_scratch_node(write, attempt, options_);
    const Result<Spool> snapshot = run_in_scratch_node(write, attempt, options_);
    return snapshot ? read_spooled_snapshot(*snapshot, keys_->after, run_) : error_of(snapshot);
  }

  const ReplayedLog& log_;
  const ScratchOptions& options_;
  TriedKeys* const keys_;
  const Run& run_;
  LogSurvey survey_ = LogSurvey::with_names();
};

}  // namespace

Status try_log(const ReplayedLog& log, const ScratchOptions& options, TriedKeys* keys, Attempt& attempt) {
  const Run run{attempt.stop(), attempt.progress()};
  return LogTrial(log, options, keys, run).run();
}

}  // namespace guccho::transfer
