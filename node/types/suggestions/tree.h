// The suggestions of a dictionary in the order of their folded texts, so that those with one prefix are neighbours.
// The tree is a treap: each node has a random priority, which is at least that of its children. Each node also keeps
// the bounds of its subtree, by which a search passes over subtrees without a good suggestion.
#pragma once

#include "node/types/suggestions/suggestion.h"

namespace guccho::suggestions {

// It does not own its nodes.
class Tree {
 public:
  const Suggestion* root() const { return root_; }
  // The node has its priority, and its text is not in the tree.
  void insert(Suggestion* node);
  void remove(const Suggestion* node);

  // Returns the first node for which `is_before` is false, or null. `is_before` must be true for all earlier nodes.
  template <class IsBefore>
  const Suggestion* first_after(const IsBefore& is_before) const {
    const Suggestion* first = nullptr;
    for (const Suggestion* node = root_; node != nullptr;) {
      if (is_before(*node)) {
        node = node->right;
      } else {
        first = node;
        node = node->left;
      }
    }
    return first;
  }

  // `move` may give each node another address.
  template <class Move>
  void relocate(const Move& move) {
    relocate(root_, move);
  }

 private:
  template <class Move>
  static void relocate(Suggestion*& link, const Move& move) {
    if (link == nullptr) return;
    link = move(link);
    relocate(link->left, move);
    relocate(link->right, move);
  }

  Suggestion* root_ = nullptr;
};

}  // namespace guccho::suggestions
