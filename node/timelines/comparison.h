// Compares two copies of data by their timeline histories. Each choice between copies goes through these functions.
#pragma once

#include <compare>
#include <cstdint>

#include "node/timelines/history.h"

namespace guccho::timelines {

// How the first copy relates to the second one.
enum class Relation : uint8_t { kEqual, kContains, kContained, kDiverged, kUnrelated, kUnknown };

struct Comparison {
  Relation relation = Relation::kUnknown;
  ReplOffset fork = {};  // both copies have the same log up to here

  bool has_common_past() const { return relation != Relation::kUnrelated && relation != Relation::kUnknown; }
  friend bool operator==(const Comparison&, const Comparison&) = default;
};

Comparison compare(const TimelineHistory& first, const TimelineHistory& second);

// Whether `copy` has the same root, and even the oldest timeline that it remembers began after the end of `other`.
bool is_far_ahead(const TimelineHistory& copy, const TimelineHistory& other);

// Greater means that the first copy is the better one. Copies without a common past are unordered, unless one of them
// is far ahead.
std::partial_ordering rank(const TimelineHistory& first, const TimelineHistory& second);

// The length of the log from the fork to the last write of `copy`. It is zero if `other` has each write of `copy`, and
// if the two have no common past.
int64_t bytes_only_in(const TimelineHistory& copy, const TimelineHistory& other);

// The part of a copy that a full sync would destroy.
struct Remainder {
  enum class Kind : uint8_t {
    kNothing,
    kReleased,
    kTail,
    kPossibleTail,  // the histories cannot tell, and ordinary work leads to that
    kWholeCopy,
  };
  Kind kind = Kind::kNothing;
  ReplOffset fork = {};  // where a tail begins; zero if the fork is too old to be known
  friend bool operator==(const Remainder&, const Remainder&) = default;
};

// `released_root` names an unrelated copy whose keys were moved away or have another copy.
Remainder remainder_of(const TimelineHistory& copy, const TimelineHistory& primary, TimelineName released_root);

}  // namespace guccho::timelines
