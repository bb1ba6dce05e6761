// A best-first search: a heap holds single suggestions with their ranks, and subtrees with a bound of their ranks.
#include "node/types/suggestions/completion.h"

#include <algorithm>
#include <cmath>
#include <optional>

#include "node/base/prefetch.h"
#include "node/search/text/fold.h"

namespace guccho::suggestions {
namespace {

constexpr float kFactorOfOneEdit = 0.13533528F;

bool is_better(const Completion& a, const Completion& b) {
  return a.rank != b.rank ? a.rank > b.rank : a.suggestion->precedes(*b.suggestion);
}

// The nodes of a large dictionary are rarely in the cache, and a walk learns late which child it needs.
void prefetch_children(const Suggestion* node) {
  prefetch(node->left);
  prefetch(node->right);
}

class BestFirst {
 public:
  // `length` is that of the prefix as it was asked for.
  BestFirst(const Tree& tree, uint32_t length, float factor) : tree_(tree), length_(length), factor_(factor) {
    constexpr size_t kUsualCandidates = 128;
    heap_.reserve(kUsualCandidates);
  }

  // No suggestion may have two of the prefixes that one search gets.
  void add_all_with(std::string_view prefix) {
    const auto has_prefix = [prefix](const Suggestion* node) { return node->folded().starts_with(prefix); };
    const Suggestion* top = tree_.root();
    while (top != nullptr && !has_prefix(top)) top = top->folded() < prefix ? top->right : top->left;
    if (top == nullptr) return;
    add_single(top);
    // On the way to either border of the range, the inner subtree of a node in the range lies in the range too.
    for (const auto& [outer, inner] :
         {std::pair(&Suggestion::left, &Suggestion::right), std::pair(&Suggestion::right, &Suggestion::left)}) {
      for (const Suggestion* node = top->*outer; node != nullptr;) {
        prefetch_children(node);
        const bool is_in_range = has_prefix(node);
        if (is_in_range) {
          add_single(node);
          add_subtree(node->*inner);
        }
        node = is_in_range ? node->*outer : node->*inner;
      }
    }
  }

  std::optional<Completion> next() {
    while (!heap_.empty()) {
      std::ranges::pop_heap(heap_, is_worse);
      const Candidate best = heap_.back();
      heap_.pop_back();
      if (!best.is_subtree) return best;
      open(best.suggestion);
    }
    return std::nullopt;
  }

 private:
  // Candidates are ranges that do not overlap, so their roots have the order of all their texts.
  struct Candidate : Completion {
    bool is_subtree;
  };
  static bool is_worse(const Candidate& a, const Candidate& b) { return is_better(b, a); }

  float rank(float score, uint32_t length) const {
    const uint32_t difference = length > length_ ? length - length_ : length_ - length;
    const float divisor = std::sqrt(static_cast<float>(1 + difference));
    return score >= 0 ? score * factor_ / divisor : score / factor_ * divisor;
  }

  // The first bound is exact where scores or lengths are equal. The second one is closer where both vary.
  float bound(const Suggestion::Bounds& bounds) const {
    constexpr float kRoomForRounding = 1.0001F;
    const uint32_t length = std::max(bounds.min_length, length_);
    if (bounds.max_score <= 0) return rank(bounds.max_score, length);
    const float gain = std::max(rank(std::sqrt(static_cast<float>(length)), length), factor_);
    const float by_weight = std::max(bounds.max_weight * gain * kRoomForRounding, std::numeric_limits<float>::min());
    return std::min(rank(bounds.max_score, length), by_weight);
  }

  // Follows the way to the subtree's greatest weight at once, since the heap would mostly choose that way too.
  void open(const Suggestion* node) {
    while (node != nullptr) {
      add_single(node);
      const auto has_best = [node](const Suggestion* child) {
        return child != nullptr && child->bounds.max_weight == node->bounds.max_weight;
      };
      const Suggestion* next = has_best(node->left) ? node->left : has_best(node->right) ? node->right : nullptr;
      if (next != nullptr) prefetch_children(next);
      if (node->left != next) add_subtree(node->left);
      if (node->right != next) add_subtree(node->right);
      node = next;
    }
  }

  void add(const Candidate& candidate) {
    heap_.push_back(candidate);
    std::ranges::push_heap(heap_, is_worse);
  }
  void add_single(const Suggestion* node) { add({{node, rank(node->score, node->length)}, false}); }
  void add_subtree(const Suggestion* root) {
    if (root != nullptr) add({{root, bound(root->bounds)}, true});
  }

  const Tree& tree_;
  const uint32_t length_;
  const float factor_;
  std::vector<Candidate> heap_;
};

std::string_view first_character(std::string_view text) {
  std::string_view rest = text;
  search::take_character(rest);
  return text.substr(0, text.size() - rest.size());
}

// Calls `visit` with each character that follows `head` in some suggestion.
template <class Visit>
void for_each_character_after(const Tree& tree, std::string_view head, const Visit& visit) {
  const Suggestion* node = tree.first_after([head](const Suggestion& each) { return each.folded() <= head; });
  while (node != nullptr && node->folded().starts_with(head)) {
    const std::string_view character = first_character(node->folded().substr(head.size()));
    visit(character);
    const std::string_view seen = node->folded().substr(0, head.size() + character.size());
    node = tree.first_after([seen](const Suggestion& each) { return each.folded().substr(0, seen.size()) <= seen; });
  }
}

bool has_completion(const Tree& tree, std::string_view prefix) {
  const Suggestion* first = tree.first_after([prefix](const Suggestion& each) { return each.folded() < prefix; });
  return first != nullptr && first->folded().starts_with(prefix);
}

// Returns the prefixes that one edit makes of this one, if they have a completion. None of them begins with another.
std::vector<std::string> edited_prefixes(const Tree& tree, std::string_view prefix) {
  std::vector<std::string> edited;
  std::string candidate;
  const auto consider = [&](std::string_view head, std::string_view character, std::string_view tail) {
    if (has_completion(tree, candidate.assign(head).append(character).append(tail))) edited.push_back(candidate);
  };
  for (size_t at = 0; at < prefix.size();) {
    const std::string_view head = prefix.substr(0, at);
    const std::string_view from_here = prefix.substr(at);
    at += first_character(from_here).size();
    const std::string_view tail = prefix.substr(at);
    consider(head, "", tail);
    if (tail.empty()) break;  // The prefix without its last character stands for all other edits at the end.
    for_each_character_after(tree, head, [&](std::string_view character) {
      consider(head, character, tail);
      consider(head, character, from_here);
    });
  }
  std::ranges::sort(edited);
  std::vector<std::string> shortest;
  for (std::string& each : edited) {
    if (shortest.empty() || !each.starts_with(shortest.back())) shortest.push_back(std::move(each));
  }
  return shortest;
}

// Takes the best `count` of the search. `is_listed` names those that an earlier search has given a better rank.
template <class IsListed>
void take_best(BestFirst& search, size_t count, const IsListed& is_listed, std::vector<Completion>& out) {
  for (std::optional<Completion> found; count != 0 && (found = search.next()); --count) {
    if (!is_listed(found->suggestion->folded())) out.push_back(*found);
  }
}

}  // namespace

std::vector<Completion> complete(const Tree& tree, std::string_view prefix, Tolerance tolerance, size_t count) {
  const std::string folded = fold(prefix);
  const uint32_t length = count_characters(folded);
  std::vector<Completion> best;
  const Suggestion* equal = tree.first_after([&](const Suggestion& each) { return each.folded() < folded; });
  while (equal != nullptr && equal->folded() == folded && best.size() < count) {
    best.push_back({equal, kRankOfEqualText});
    equal = tree.first_after([equal](const Suggestion& each) { return !equal->precedes(each); });
  }

  const ptrdiff_t equal_texts = std::ssize(best);
  BestFirst exact(tree, length, 1);
  exact.add_all_with(folded);
  take_best(exact, count, [&](std::string_view text) { return text == folded; }, best);
  if (tolerance == Tolerance::kOneEdit) {
    BestFirst fuzzy(tree, length, kFactorOfOneEdit);
    for (const std::string& edited : edited_prefixes(tree, folded)) fuzzy.add_all_with(edited);
    take_best(fuzzy, count, [&](std::string_view text) { return text.starts_with(folded); }, best);
  }
  std::sort(best.begin() + equal_texts, best.end(), is_better);
  if (best.size() > count) best.resize(count);
  return best;
}

}  // namespace guccho::suggestions
