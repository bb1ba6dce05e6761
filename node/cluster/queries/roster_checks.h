// What the newest known roster says about this node.
#pragma once

#include <optional>
#include <string_view>
#include <vector>

#include "node/cluster/context.h"

namespace guccho::cluster {

class RosterChecks : Context {
 public:
  using Context::Context;

  std::optional<std::vector<NodeId>> shown_members() const;
  // Of this replica, by the newest roster that it knows.
  bool is_member() const;
  bool is_non_member() const;
  bus::Standing own_standing() const;
  // For this candidate's provisional roster.
  bus::Roster::Entry primary_as_member() const;
  // The refusal of an order that could lose acknowledged writes. `way_out` ends its text.
  OrRefusal<void> check_promise(std::string_view order, std::string_view way_out) const;
};

}  // namespace guccho::cluster
