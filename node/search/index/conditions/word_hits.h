// The occurrences in one record that match a word of a query.
#pragma once

#include "node/search/index/conditions/condition.h"

namespace guccho::search::indexing {

// Its bits are the values of Occurrence::text_field.
using TextFields = std::bitset<Definition::kMostTextFields>;

class WordHits {
 public:
  explicit WordHits(TextFields fields) : fields_(fields) {}

  bool empty() const { return hits_.empty(); }
  void clear() { hits_.clear(); }
  void add(Occurrences occurrences) {
    for (const Occurrence use : occurrences) {
      if (fields_[use.text_field]) hits_.push_back(use);
    }
  }

  // The rounding of a sum depends on its order, and the order of term IDs differs between indexes.
  void sort_by_position() {
    std::ranges::sort(hits_, {}, [](Occurrence use) { return use.position; });
  }

  double score(const Evaluation& evaluation, double rarity) const {
    double frequency = 0;
    for (const Occurrence use : hits_) frequency += evaluation.contents.layout.weights[use.text_field];
    return evaluation.scoring.of_term(rarity, frequency, *evaluation.record);
  }

  void append_positions(Positions& out) const {
    for (const Occurrence use : hits_) out.push_back(use.position);
  }

 private:
  TextFields fields_;
  std::vector<Occurrence> hits_;
};

}  // namespace guccho::search::indexing
