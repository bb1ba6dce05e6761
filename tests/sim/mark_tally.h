// Counts the runs that reach each rare branch of the core, and knows which branches the option --reach demands.
#pragma once

#include <fmt/core.h>

#include <algorithm>
#include <array>
#include <ranges>
#include <string_view>

#include "node/base/result.h"
#include "node/cluster/marks.h"

namespace guccho::sim {

class MarkTally {
 public:
  // Commas separate the names.
  Status demand(std::string_view names) {
    for (const auto part : std::views::split(names, ',')) {
      const std::string_view name(part);
      const auto* found = std::ranges::find(cluster::kMarkNames, name);
      if (found == cluster::kMarkNames.end()) return fail(fmt::format("no branch has the mark '{}'", name));
      demanded_.set(static_cast<size_t>(found - cluster::kMarkNames.begin()));
    }
    return {};
  }
  void add_run(const cluster::Marks& marks) {
    for (size_t i = 0; i < marks.size(); ++i) runs_[i] += marks[i] ? 1 : 0;
  }
  // Prints the counts. Returns false if no run has reached a demanded branch.
  bool report() const {
    bool has_all = true;
    fmt::print("runs by rare branch:");
    for (size_t i = 0; i < runs_.size(); ++i) {
      const bool is_missed = demanded_[i] && runs_[i] == 0;
      if (is_missed) fmt::print(" {} NEVER REACHED;", cluster::kMarkNames[i]);
      if (runs_[i] != 0) fmt::print(" {} {};", cluster::kMarkNames[i], runs_[i]);
      has_all &= !is_missed;
    }
    fmt::print("\n");
    return has_all;
  }

 private:
  cluster::Marks demanded_;
  std::array<uint64_t, cluster::kMarkNames.size()> runs_{};
};

}  // namespace guccho::sim
