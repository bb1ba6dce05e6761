// Holds back an attempt's deletions until every primary of the source is checked. Any thread.
#pragma once

#include <memory>
#include <mutex>
#include <set>

#include "operator/transfer/import/rewind.h"
#include "operator/transfer/target/room.h"

namespace guccho::transfer {

class Admission {
 public:
  // With `needs_all`, the target's own keys are at stake. A silent primary then ends the import after `patience`.
  Admission(bool needs_all, Millis patience) : needs_all_(needs_all), patience_(patience) {}

  bool needs_all() const { return needs_all_; }
  bool awaits(const SlotSet& slots) const;

  // A follower reports on its slots in one of these ways.
  void offer(const SlotSet& slots, std::shared_ptr<const Census> census);
  void refuse(const SlotSet& slots, const std::string& server, const Rewind& rewind);
  void resume(const SlotSet& slots);
  Status miss(const SlotSet& slots, std::string_view why, Instant now);

  // A refusal names accepted rewinds too, so that its one name covers all.
  void note_accepted(const Rewind& rewind);
  // Returns nullopt while a report is missing. An error means that no follower may delete.
  std::optional<Status> verdict(const std::vector<Room>& rooms) const;

 private:
  struct Offer {
    SlotSet slots;
    std::shared_ptr<const Census> census;
  };

  const bool needs_all_;
  const Millis patience_;
  mutable std::mutex mutex_;  // guards the rest
  SlotSet awaited_ = all_slots();
  std::optional<Instant> missed_since_;
  std::vector<Offer> offers_;
  std::set<std::string> refusals_;
  std::set<std::string> names_;
};

}  // namespace guccho::transfer
