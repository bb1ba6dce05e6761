// The conditions that combine others.
#pragma once

#include "node/search/index/conditions/condition.h"
#include "node/search/index/conditions/proximity.h"

namespace guccho::search::indexing {

ConditionPtr every_document(Evaluation& evaluation);
ConditionPtr intersection_of(Evaluation& evaluation, Conditions children, Proximity proximity);
// Without children, it matches nothing.
ConditionPtr union_of(Evaluation& evaluation, Conditions children);
ConditionPtr negation_of(Evaluation& evaluation, ConditionPtr child);
ConditionPtr optional_of(Evaluation& evaluation, ConditionPtr child);

}  // namespace guccho::search::indexing
