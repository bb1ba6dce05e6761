// The replica with the best copy goes first.
#include "node/cluster/queries/siblings.h"

#include "node/cluster/acceptor/acceptor.h"
#include "node/cluster/copy/local_copy.h"

namespace guccho::cluster {

// Of Guccho siblings with equal copies the smaller ID goes first. A Redis sibling would not wait for this node.
bool Siblings::goes_first(const Node& sibling) const {
  if (const std::partial_ordering order = copy_->rank_copies(sibling, *self_); order != 0) return order > 0;
  return sibling.is_guccho() && sibling.id < self_->id && !sibling.has(kUnreachable);
}

std::vector<const Node*> Siblings::electable() const {
  std::vector<const Node*> siblings = self_->primary->replicas;
  std::erase_if(siblings, [&](const Node* r) {
    return r == self_ || r->has(bus::kFlagNoFailover) ||
           copy_->origin_of(r->told.copy, *r->primary) == Origin::kForeign ||
           !acceptor_->may_be_elected(*r, {.boot = r->generation.boot});
  });
  return siblings;
}

uint32_t Siblings::own_rank() const {
  return static_cast<uint32_t>(std::ranges::count_if(electable(), [&](const Node* r) { return goes_first(*r); }));
}

}  // namespace guccho::cluster
