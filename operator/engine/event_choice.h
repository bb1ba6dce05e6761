// Chooses the events of a round. A change on a good day gives a few normal events, and its details go only to the log.
#pragma once

#include <map>
#include <set>
#include <string>
#include <vector>

#include "operator/backend/backend.h"
#include "operator/plan/plan.h"

namespace guccho::ops {

// One for each object. The events have no time yet.
class EventChoice {
 public:
  // The cluster is in a new change if its spec is, or if it has been settled.
  void begin_round(int64_t generation);
  Event of_step(const Step& step, std::string words);
  Event of_news(const News& news);
  // Those of the plan's holds, and Settled at the end of a change.
  std::vector<Event> end_round(const Plan& plan, Instant now);

 private:
  // True for the first event with this reason in the present change.
  bool is_first(const std::string& reason) { return reasons_.insert(reason).second; }

  int64_t generation_ = 0;
  std::set<std::string> reasons_;
  bool is_changing_ = false;
  std::map<std::pair<std::string, std::string>, Instant> held_since_;  // the holds of the last round
};

}  // namespace guccho::ops
