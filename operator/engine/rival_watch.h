// Notices a second operator with another Lease. Each of the two raises its term above the other's, again and again.
#pragma once

#include <optional>

#include "node/base/time.h"
#include "operator/model/instance.h"

namespace guccho::ops {

class RivalWatch {
 public:
  // Somebody has written a greater term after this operator's, which still holds its Lease.
  void note_greater_term(Instant now) {
    count_ = now - last_ < kQuietTime ? count_ + 1 : 1;
    last_ = now;
  }

  std::optional<Trouble> trouble(Instant now) const {
    if (count_ < kLeastCount || now - last_ >= kQuietTime) return std::nullopt;
    return Trouble{"TwoOperators", "TermsCompete",
                   "two operators with different Leases act on this cluster, and interrupt each other. Give them "
                   "separate watchNamespaces, or uninstall one: kubectl get deployments -A -l "
                   "app.kubernetes.io/name=guccho-operator"};
  }

 private:
  // A Lease that was deleted, or a node from another Kubernetes, brings a greater term once.
  static constexpr int kLeastCount = 3;
  static constexpr Millis kQuietTime = std::chrono::minutes(1);

  int count_ = 0;
  Instant last_;
};

}  // namespace guccho::ops
