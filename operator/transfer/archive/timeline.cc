// A checkpoint waits, is accepted, and goes into a draft. A failover may undo it until then.
#include "operator/transfer/archive/timeline.h"

#include <algorithm>

#include "node/base/random.h"

namespace guccho::transfer {
namespace {

// The limits of the backlog while the store is away. They bound the temporary files, and the memory.
constexpr uint64_t kMostWaitingLog = uint64_t{4} << 30;
constexpr size_t kMostMomentBytes = size_t{24} << 20;
constexpr size_t kMostWaitingMoments = 60;
constexpr size_t kUsualHeadBytes = size_t{256} << 10;
// A restore fetches whole segments. Only a segment with a single checkpoint has more.
constexpr uint64_t kMostSegmentBytes = uint64_t{8} << 20;

size_t bytes_of(const Moment& moment) {
  size_t bytes = sizeof moment + moment.times.size() * sizeof(UnixMillis);
  for (const ShardPoint& shard : moment.shards) bytes += sizeof shard + shard.history.size() + shard.slots.size();
  return bytes;
}

}  // namespace

Timeline::Timeline(const Moment& last, const Moment& firsts) : newest_(last) {
  for (const ShardPoint& shard : last.shards) {
    const ShardPoint* first = firsts.find(shard.stream);
    streams_.try_emplace(shard.stream, shard.stream, first != nullptr ? first->offset : shard.offset,
                         Position{shard.history, shard.offset});
  }
}

Status Timeline::relink(const Cluster& cluster, const Checkpointer& survey) {
  Status status;
  for (auto& [id, stream] : streams_) {
    const LogStream::Standing standing = stream.standing();
    if (standing.is_linked || standing.is_lost || ended_.contains(id)) continue;
    if (status) status = standing.link;
    if (const ListedNode* primary = survey.owner_of(standing.end.history)) stream.link_to(cluster, *primary);
  }
  return status;
}

void Timeline::unlink() {
  std::vector<std::jthread> threads;  // each link takes a moment to notice
  for (auto& [id, stream] : streams_) threads.emplace_back(&LogStream::unlink, &stream);
}

Status Timeline::follow_failover(StreamId id, const NodeReport& primary) {
  LogStream& stream = streams_.at(id);
  stream.branch(primary.history, primary.fork);
  const auto is_undone = [&](const Moment& moment) {
    const ShardPoint* shard = moment.find(id);
    return shard != nullptr && shard->offset > primary.fork;
  };
  std::erase_if(waiting_, [&](const Waiting& each) { return is_undone(each.moment); });
  std::erase_if(accepted_, is_undone);
  newest_.shards.clear();
  has_changes_ = true;
  return primary.fork >= stream.standing().first ? Status() : fail("a failover has undone the snapshot of a shard");
}

Status Timeline::add(const HeldShards& held) {
  std::map<StreamId, std::string> histories;
  bool awaits_snapshot = false;
  for (const auto& [id, stream] : streams_) {
    if (ended_.contains(id)) continue;
    const LogStream::Standing standing = stream.standing();
    // A primary without replicas takes a new ID with its first snapshot, perhaps just now.
    awaits_snapshot |= (standing.end.offset < 0 && standing.is_linked) || standing.cut_by >= held.taken;
    histories[id] = standing.end.history;
  }
  const Result<Succession> succession = match_streams(histories, held.reports);
  if (!succession) return awaits_snapshot ? Status() : error_of(succession);
  ended_.insert(succession->ended.begin(), succession->ended.end());
  for (const StreamId id : succession->ended) streams_.at(id).unlink();
  Moment moment{.times = {held.time}};
  Status status;
  for (size_t i = 0; i < held.shards.size(); ++i) {
    const Shard& shard = held.shards[i];
    const NodeReport& report = held.reports[i];
    const StreamId id = succession->streams[i].value_or((random_seed() >> 16) + kSlotCount);
    const auto [stream, is_new] = streams_.try_emplace(id, id, 0, Position{.history = report.history});
    if (!is_new && histories[id] != report.history) {
      if (Status followed = follow_failover(id, report); !followed) status = followed;
    }
    stream->second.expect(shard.number("offset"));
    moment.shards.push_back({id, report.history, shard.number("offset"), shard.slots.str(), shard.keys, report.memory});
  }
  if (waiting_.size() == kMostWaitingMoments) waiting_.pop_back();
  if (status) waiting_.push_back({std::move(moment), held.taken});
  return status;
}

bool Timeline::has_arrived(const Waiting& checkpoint) const {
  return std::ranges::all_of(checkpoint.moment.shards, [&](const ShardPoint& shard) {
    if (!streams_.contains(shard.stream)) return false;
    const LogStream::Standing standing = streams_.at(shard.stream).standing();
    // A node's offset stands still until its first snapshot.
    const bool follows_snapshot = shard.offset >= standing.first + (checkpoint.taken > standing.cut_by ? 0 : 1);
    return follows_snapshot && shard.offset <= standing.end.offset;
  });
}

bool Timeline::has_same_data(const Moment& moment) const {
  return std::ranges::equal(newest_.shards, moment.shards, [&](const ShardPoint& before, const ShardPoint& now) {
    return before.stream == now.stream && before.history == now.history && before.slots == now.slots &&
           (before.offset == now.offset || !streams_.at(now.stream).has_write_from(before.offset));
  });
}

// Of a row of checkpoints with the same data, the first and the last keep their offsets, which bound all others.
void Timeline::accept(const Moment& moment) {
  constexpr size_t kMostTimes = 1000;
  const bool is_same = has_same_data(moment);
  has_changes_ |= !is_same;
  newest_ = moment;
  const bool was_repeating = std::exchange(is_repeating_, is_same);
  if (is_same && was_repeating && accepted_.size() >= 2) {
    std::vector<UnixMillis>& times = accepted_[accepted_.size() - 2].times;
    if (times.size() < kMostTimes) {
      times.push_back(accepted_.back().times.front());
      accepted_.pop_back();
    }
  }
  accepted_.push_back(moment);
}

// A checkpoint that a later one overtakes needs bytes that will never come.
Status Timeline::advance() {
  for (auto each = waiting_.begin(); each != waiting_.end();) {
    if (!has_arrived(*each++)) continue;
    accept(std::prev(each)->moment);
    newest_taken_ = std::prev(each)->taken;
    each = waiting_.erase(waiting_.begin(), each);
  }
  uint64_t bytes = 0;
  for (const auto& [id, stream] : streams_) {
    const LogStream::Standing standing = stream.standing();
    if (standing.is_lost && !standing.is_linked && !ended_.contains(id)) return standing.link;
    bytes += standing.waiting_bytes;
  }
  if (bytes > kMostWaitingLog) return fail("more than 4 GiB of writes wait for the store or for a checkpoint");
  return accepted_.size() * bytes_of(newest_) <= kMostMomentBytes ? Status()
                                                                  : fail("too many checkpoints wait for the store");
}

uint64_t Timeline::bytes_before(const Moment& moment) const {
  uint64_t sum = 0;
  for (const ShardPoint& shard : moment.shards) sum += streams_.at(shard.stream).bytes_before(shard.offset);
  return sum;
}

SegmentDraft Timeline::take_draft() {
  SegmentDraft draft;
  std::map<StreamId, int64_t> ends;
  for (size_t bytes = 0; !accepted_.empty() && bytes < kUsualHeadBytes; accepted_.pop_front()) {
    if (!draft.moments.empty() && bytes_before(accepted_.front()) > kMostSegmentBytes) break;
    const Moment& moment = draft.moments.emplace_back(std::move(accepted_.front()));
    bytes += bytes_of(moment);
    for (const ShardPoint& shard : moment.shards) ends[shard.stream] = shard.offset;
  }
  for (const auto& [id, offset] : ends) streams_.at(id).hand_over(offset, draft);
  if (!accepted_.empty()) return draft;
  has_changes_ = false;
  for (const StreamId id : std::exchange(ended_, {})) streams_.erase(id);
  return draft;
}

}  // namespace guccho::transfer
