// How SDIFF and ZDIFF stay linear in the size of their inputs.
#pragma once

#include <algorithm>
#include <string>
#include <string_view>
#include <unordered_set>
#include <vector>

#include "node/store/name_hash.h"

namespace guccho::commands {

// A difference looks each member of its first input up in the others. Of many others, it walks the small ones instead.
// This class keeps the members that such walks have found in the first input.
class SubtractedMembers {
 public:
  // Orders `others` so that the most likely holder of a member is first, and removes each one that is to be walked.
  template <class Input, class Walk>
  static void walk_small_inputs(std::vector<Input>& others, size_t size_of_first, const Walk& walk) {
    constexpr size_t kFewInputs = 4;
    constexpr size_t kLookupsForWalkedMember = 2;
    std::ranges::stable_sort(others, std::greater{}, [](const Input& input) { return input.size(); });
    while (others.size() > kFewInputs && others.back().size() * kLookupsForWalkedMember < size_of_first) {
      walk(others.back());
      others.pop_back();
    }
  }

  void add(std::string_view member) { members_.emplace(member); }
  bool is_empty() const { return members_.empty(); }
  bool contains(std::string_view member) const { return !is_empty() && members_.contains(std::string(member)); }

 private:
  std::unordered_set<std::string, store::NameHash> members_;
};

}  // namespace guccho::commands
