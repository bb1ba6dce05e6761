// A worker's short transactions at the same owners. They lock the union of their slots, and share each round and one
// commit. If that does not work at once, each runs alone, so no transaction waits or fails for another one's slots.
#pragma once

#include <map>
#include <tuple>
#include <vector>

#include "node/runtime/router/commit/span_groups.h"

namespace guccho::runtime {

class SpanBatches {
 public:
  // Larger batches would nearly always conflict with those of other workers.
  static constexpr size_t kMaxSlots = 192;
  static constexpr size_t kMaxBytes = size_t{64} << 10;
  // For each command or transaction of a pipeline that runs in one job.
  static constexpr size_t kMaxKeysOfFollower = 16;
  static constexpr size_t kMaxBytesOfFollower = kMaxBytes / (Job::kMaxFollowers + 1);

  explicit SpanBatches(SpanGroups& groups) : groups_(groups) {}

  // As SpanGroups::run(), for a body that uses only the slots that its span needs.
  Steps run(Span& span, const Span::Body& body);

 private:
  struct Member {
    enum class State : uint8_t { kWaits, kDone, kAlone };
    Span& span;
    const Span::Body& body;
    State state = State::kWaits;
  };
  struct Batch {
    std::vector<Member*> members;
    size_t slots = 0;
    uint64_t bytes = 0;
  };
  // The batches of one key.
  struct Line {
    Batch* open = nullptr;
    size_t leaders = 0;
    size_t running = 0;
    Instant last_start{};
  };
  using Key = std::tuple<std::vector<cluster::NodeIndex>, Database, resp::Version, const acl::User*>;

  static Key key_of(const Span& span);
  Steps lead(Line& line, Batch& batch);
  Steps run_alone(Span& span, const Span::Body& body);
  static Steps run_bodies(Span& shared, const Batch& batch);
  static Steps run_together(const Batch& batch);

  SpanGroups& groups_;
  std::map<Key, Line> lines_;
};

}  // namespace guccho::runtime
