// A new revision runs in one pod, the canary, until that pod serves. All other pods keep a revision that works, also
// those that are made again.
#pragma once

#include <string>

#include "operator/plan/behaviours.h"

namespace guccho::ops {

class CanaryTrial {
 public:
  explicit CanaryTrial(const Picture& picture);

  // Whether a pod serves with the wanted revision.
  bool has_passed() const { return has_passed_; }
  // Whether the wanted revision is limited to one pod. It is not if no other revision runs.
  bool is_open() const { return is_open_; }
  // Null: no pod has the wanted revision.
  const Member* canary() const { return canary_; }
  // The revision for a new pod of this shard that is not the canary.
  const std::string& revision_for(int shard) const;
  // Whether a node of this revision answers.
  bool is_running(const std::string& revision) const;

  // A shard has one template. It keeps the wanted revision only until the canary's pod exists.
  void take_templates_back(Draft& draft) const;

 private:
  bool runs_other_revision(const Member& member) const;
  bool awaits_canary(int shard, const Draft& draft) const;

  const Picture& picture_;
  const std::string wanted_;
  bool has_passed_ = false;
  bool is_open_ = false;
  const Member* canary_ = nullptr;
  const Member* model_ = nullptr;  // runs another revision, and is a primary if one does
};

}  // namespace guccho::ops
