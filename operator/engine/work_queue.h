// What to reconcile, and when: each object at most once in the queue and in one worker at a time; objects that fail
// wait longer each time. Passive: the caller locks, and passes the time in.
#pragma once

#include <map>
#include <optional>

#include "node/base/time.h"
#include "operator/model/redis_cluster.h"

namespace guccho::ops {

class WorkQueue {
 public:
  static constexpr Millis kFirstBackoff{200};
  static constexpr Millis kLongestBackoff{30'000};
  static constexpr Millis kChangedAfterFailure{1000};
  // A round's own writes wake its object. So that this cannot become a tight loop, changes cause at most kBurst rounds
  // at once, and then one in each kPace.
  static constexpr int kBurst = 20;
  static constexpr Millis kPace{100};

  // As soon as possible: something changed. Shortens any wait but the one after failures. An object that is being
  // worked on is done once more afterwards.
  void add(const ObjectKey& key, Instant now);

  // The next object whose time has come; it is this worker's until done() or failed().
  std::optional<ObjectKey> take(Instant now);
  // Of an object in work: it was taken because of add(), and not only because its time had come.
  bool was_added(const ObjectKey& key) const { return items_.at(key).added; }
  // When take() may have something; nothing when the queue is empty or all is in work.
  std::optional<Instant> next_time() const;

  // Worked on without a fault; again at `again` at the latest, nothing: not before it is added.
  void done(const ObjectKey& key, std::optional<Instant> again, Instant now);
  // 200 ms after the first failure in a row, doubling up to 30 s; at most a second if something changed meanwhile.
  // Never later than `latest`.
  void failed(const ObjectKey& key, Instant now, std::optional<Instant> latest = std::nullopt);

 private:
  struct Item {
    std::optional<Instant> due;  // nothing: waits to be added
    int failures = 0;
    bool in_work = false;
    bool added = false;  // before its present or next round
    bool changed_in_work = false;
    Instant paced = Instant::min();  // the earliest time for a round that a change causes
  };
  std::map<ObjectKey, Item> items_;
};

}  // namespace guccho::ops
