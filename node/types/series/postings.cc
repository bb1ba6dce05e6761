// A posting's address breaks ties in the order, and gives its priority, which no client can choose.
#include "node/types/series/postings.h"

#include <bit>
#include <tuple>

#include "node/base/random.h"
#include "node/store/key.h"

namespace guccho::series {
namespace {

bool precedes(const Posting& a, const Posting& b) {
  const auto order = [](const Posting& p) { return std::tuple(p.label, p.place, std::bit_cast<uintptr_t>(&p)); };
  return order(a) < order(b);
}

uint64_t priority_of(const Posting& posting) {
  return Rng(std::bit_cast<uintptr_t>(&posting)).next();
}

Posting*& child_towards(Posting& node, const Posting& posting) {
  return precedes(posting, node) ? node.left : node.right;
}

}  // namespace

uint64_t hash_of_label(std::string_view name, std::string_view value) {
  return Rng(store::hash_bytes(name)).next() ^ store::hash_bytes(value);
}

void link_posting(Posting*& root, Posting& posting) {
  Posting** link = &root;
  while (*link != nullptr && priority_of(**link) > priority_of(posting)) link = &child_towards(**link, posting);
  Posting** less = &posting.left;
  Posting** greater = &posting.right;
  for (Posting* node = *link; node != nullptr;) {
    Posting**& side = precedes(*node, posting) ? less : greater;
    *side = node;
    side = &child_towards(*node, posting);
    node = *side;
  }
  *less = *greater = nullptr;
  *link = &posting;
}

void unlink_posting(Posting*& root, const Posting& posting) {
  Posting** link = &root;
  while (*link != &posting) link = &child_towards(**link, posting);
  Posting* less = posting.left;
  Posting* greater = posting.right;
  while (less != nullptr && greater != nullptr) {
    Posting*& higher = priority_of(*less) > priority_of(*greater) ? less : greater;
    *link = higher;
    link = &child_towards(*higher, posting);
    higher = *link;
  }
  *link = less != nullptr ? less : greater;
}

bool visit_postings(const Posting* root, uint64_t label, uint64_t from,
                    const std::function<bool(const Posting&)>& visit) {
  while (root != nullptr) {
    if (std::pair(root->label, root->place) < std::pair(label, from)) {
      root = root->right;
    } else if (root->label != label) {
      root = root->left;
    } else {
      if (!visit_postings(root->left, label, from, visit) || !visit(*root)) return false;
      root = root->right;
    }
  }
  return true;
}

}  // namespace guccho::series
