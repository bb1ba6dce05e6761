// Chooses series by their labels, as the words after FILTER say.
#pragma once

#include "node/types/series/commands/arguments.h"

namespace guccho::series {

// It keeps views of its words.
class Selector {
 public:
  static Result<Selector> parse(Args words);

  bool selects(const Series& series) const;

  // The series that may be selected between two places (store/key_place.h), in the order of their places. They may be
  // deleted already.
  struct Candidates {
    std::vector<const Posting*> postings;
    uint64_t end;  // the search has ended before this place, which is later than the first one
  };
  Candidates find_candidates(std::span<store::Keyspace* const> keyspaces, uint64_t from, uint64_t end) const;

 private:
  struct Matcher {
    std::string_view label;
    std::optional<std::vector<std::string_view>> values;  // ascending. Nullopt: any value
    bool is_wanted = true;                                // false: the series must not have such a label

    bool can_use_index() const { return is_wanted && values; }
  };

  static std::optional<Matcher> parse_matcher(std::string_view word);

  std::vector<Matcher> matchers_;
};

}  // namespace guccho::series
