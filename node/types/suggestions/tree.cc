// Splits and joins subtrees. Each function returns the new root of its subtree, with current bounds.
#include "node/types/suggestions/tree.h"

#include <algorithm>
#include <cmath>
#include <tuple>

namespace guccho::suggestions {
namespace {

Suggestion* with_new_bounds(Suggestion* node) {
  Suggestion::Bounds bounds{.max_score = node->score,
                            .max_weight = node->score / std::sqrt(static_cast<float>(std::max(node->length, 1U))),
                            .min_length = node->length};
  for (const Suggestion* child : {node->left, node->right}) {
    if (child == nullptr) continue;
    bounds.max_score = std::max(bounds.max_score, child->bounds.max_score);
    bounds.max_weight = std::max(bounds.max_weight, child->bounds.max_weight);
    bounds.min_length = std::min(bounds.min_length, child->bounds.min_length);
  }
  node->bounds = bounds;
  return node;
}

// Returns the nodes that precede `border`, and the others.
std::pair<Suggestion*, Suggestion*> split(Suggestion* root, const Suggestion& border) {
  if (root == nullptr) return {};
  if (root->precedes(border)) {
    const auto [before, after] = split(root->right, border);
    root->right = before;
    return {with_new_bounds(root), after};
  }
  const auto [before, after] = split(root->left, border);
  root->left = after;
  return {before, with_new_bounds(root)};
}

Suggestion* join(Suggestion* before, Suggestion* after) {
  if (before == nullptr || after == nullptr) return before != nullptr ? before : after;
  if (before->priority > after->priority) {
    before->right = join(before->right, after);
    return with_new_bounds(before);
  }
  after->left = join(before, after->left);
  return with_new_bounds(after);
}

Suggestion* with_node(Suggestion* root, Suggestion* node) {
  if (root == nullptr || node->priority > root->priority) {
    std::tie(node->left, node->right) = split(root, *node);
    return with_new_bounds(node);
  }
  Suggestion*& child = node->precedes(*root) ? root->left : root->right;
  child = with_node(child, node);
  return with_new_bounds(root);
}

Suggestion* without_node(Suggestion* root, const Suggestion* node) {
  if (root == node) return join(root->left, root->right);
  Suggestion*& child = node->precedes(*root) ? root->left : root->right;
  child = without_node(child, node);
  return with_new_bounds(root);
}

}  // namespace

void Tree::insert(Suggestion* node) {
  root_ = with_node(root_, node);
}

void Tree::remove(const Suggestion* node) {
  root_ = without_node(root_, node);
}

}  // namespace guccho::suggestions
