// Computes the log position that all awaited replicas have received.
#include "node/cluster/member_wait.h"

#include <algorithm>

namespace guccho::cluster {

bool MemberWait::set(const MemberRule& rule, int64_t head) {
  const bool holds = rule.losses == rule_.losses || head <= released();
  // A replica that the new rule adds has reported nothing yet. If it started at -1, released() would move backwards and
  // hold up replies that the old rule already allowed. So while a rule is active, the added replica starts at the
  // position released so far, and only replies to later writes wait for it.
  std::vector<int64_t> received(rule.awaited.size(), rule_.active ? std::min(released(), head) : -1);
  for (size_t i = 0; i < rule.awaited.size(); ++i) {
    const auto known = std::ranges::find(rule_.awaited, rule.awaited[i]);
    if (known != rule_.awaited.end()) received[i] = received_[static_cast<size_t>(known - rule_.awaited.begin())];
  }
  rule_ = rule;
  received_ = std::move(received);
  return holds;
}

void MemberWait::note_received(const bus::Roster::Entry& replica, int64_t offset) {
  const auto known = std::ranges::find(rule_.awaited, replica);
  if (known == rule_.awaited.end()) return;
  int64_t& received = received_[static_cast<size_t>(known - rule_.awaited.begin())];
  received = std::max(received, offset);
}

int64_t MemberWait::released() const {
  if (rule_.closed) return -1;
  return received_.empty() ? kEverything : std::ranges::min(received_);
}

}  // namespace guccho::cluster
