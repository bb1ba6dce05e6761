// Several segments are fetched at once, and are taken in their order.
#include "operator/transfer/restore/shard_logs.h"

#include <future>

#include "operator/transfer/restore/decisions.h"
#include "operator/transfer/shard.h"

namespace guccho::transfer {
namespace {

struct FetchedSegment {
  Spool body;
  Result<SegmentHead> head;
};

class LogAssembler {
 public:
  LogAssembler(const Backup& base, const std::vector<Input>& inputs, const Moment& chosen) : chosen_(chosen) {
    const SegmentHead first = head_of_base(*base.manifest);
    for (const ShardPoint& shard : first.moments.front().shards)
      streams_[shard.stream] = {.base = inputs[shard.stream], .first = shard.offset};
  }

  Status add(const SegmentHead& head, const Spool& body) {
    uint64_t begin = 0;
    for (const SegmentPiece& piece : head.pieces) {
      if (piece.bytes > body.size() - begin) return fail("it is shorter than its head says");
      if (Status added = add_piece(piece, body, std::exchange(begin, begin + piece.bytes)); !added) return added;
    }
    for (const Moment& moment : head.moments) note_peaks(moment);
    return {};
  }

  Result<ShardLogs> finish() {
    ShardLogs out{chosen_.times.back(), chosen_.keys()};
    std::vector<Shard> division;
    for (const ShardPoint& shard : chosen_.shards) {
      auto stream = streams_.extract(shard.stream);
      const Result<SlotSet> slots = parse_slots(shard.slots);
      if (!stream || !slots || !cut_at(stream.mapped(), shard.offset))
        return fail("its checkpoint does not fit its log");
      ShardLog& log = out.shards.emplace_back(std::move(stream.mapped()));
      log.slots = *slots;
      log.keys = shard.keys;
      for (const auto& [text, memory] : peaks_[shard.stream])
        log.memory = std::max(log.memory, share_of(memory, parse_slots(text).value_or(*slots), *slots));
      division.push_back({.slots = *slots});
    }
    if (!check_division(division)) return fail("its checkpoint does not have each slot once");
    return out;
  }

 private:
  static bool cut_at(ShardLog& log, int64_t offset) {
    if (offset < log.first || std::cmp_greater(offset - log.first, log.commands.size())) return false;
    log.commands.shorten(static_cast<uint64_t>(offset - log.first));
    return true;
  }

  Status add_piece(const SegmentPiece& piece, const Spool& body, uint64_t begin) {
    if (piece.is_snapshot) streams_[piece.stream] = {.first = piece.offset};
    const auto found = streams_.find(piece.stream);
    if (found == streams_.end() || !cut_at(found->second, piece.offset))
      return fail("it does not continue the segment before it");
    Spool& file = piece.is_snapshot ? found->second.snapshot : found->second.commands;
    return body.read(begin, piece.bytes, std::bind_front(&Spool::append, &file));
  }

  void note_peaks(const Moment& moment) {
    if (moment.times.front() > chosen_.times.back()) return;
    for (const ShardPoint& shard : moment.shards) {
      uint64_t& peak = peaks_[shard.stream][shard.slots];
      peak = std::max(peak, shard.memory);
    }
  }

  const Moment& chosen_;
  std::map<StreamId, ShardLog> streams_;
  std::map<StreamId, std::map<std::string, uint64_t>> peaks_;  // of memory, for each set of slots that it had
};

}  // namespace

Result<ShardLogs> fetch_shard_logs(Store& store, const Backup& base, const FoundCheckpoint& checkpoint,
                                   const AgeIdentity& identity, const Run& run) {
  constexpr size_t kFetchedAtOnce = 6;
  const Result<std::vector<Input>> inputs = inputs_of(base, store, identity);
  const Result<ChainReader> reader = inputs ? ChainReader::open(store, base) : error_of(inputs);
  if (!reader) return error_of(reader);
  const std::vector<std::string>& names = checkpoint.segments;
  const auto fetch = [&](size_t index) {
    const std::string& name = names[index];
    FetchedSegment out;
    out.head = name.empty() ? reader->missing(index + 1)
                            : reader->read(name, identity, std::bind_front(&Spool::append, &out.body));
    return out;
  };
  LogAssembler assembler(base, *inputs, checkpoint.moment);
  std::deque<std::future<FetchedSegment>> ahead;
  run.progress.begin("fetching the log", Progress::Unit::kKeys, names.size());
  for (size_t i = 0; i < names.size(); ++i, ahead.pop_front()) {
    if (run.stop.stop_requested()) return fail(std::string(kStopped));
    while (ahead.size() < kFetchedAtOnce && i + ahead.size() < names.size())
      ahead.push_back(std::async(std::launch::async, fetch, i + ahead.size()));
    const FetchedSegment segment = ahead.front().get();
    if (!segment.head) return error_of(segment.head);
    if (i != 0 && segment.head->previous != names[i - 1]) return reader->missing(i);
    if (const Status added = assembler.add(*segment.head, segment.body); !added)
      return fail(reader->path_of(names[i]) + ": " + added.error().text);
    run.progress.add(1);
  }
  Result<ShardLogs> logs = assembler.finish();
  return logs ? std::move(logs) : fail(store.path_of(base.folder) + ": " + logs.error().text);
}

}  // namespace guccho::transfer
