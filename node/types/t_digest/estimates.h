// Answers questions about the values of a t-digest that is not empty.
//
// A position counts the weight from the smallest value on. A centroid of one value is flat over its unit, a heavier one
// lies at the middle of its weight, and straight lines join them.
#pragma once

#include "node/types/t_digest/digest.h"

namespace guccho::t_digest {

class Estimates {
 public:
  explicit Estimates(const sketches::Sketch& sketch);

  double min() const { return steps_.front().mean; }
  double max() const { return steps_.back().mean; }
  double weight() const { return steps_.back().begin; }

  double value_at(double position) const;
  // A value that equals some means lies at the middle of their weight.
  double position_of(double value) const;
  double mean_between(double low_position, double high_position) const;

 private:
  struct Step {
    double mean;
    double weight;
    double begin;  // the weight of all earlier centroids

    double flat_begin() const { return weight == 1 ? begin : begin + weight / 2; }
    double flat_end() const { return weight == 1 ? begin + 1 : begin + weight / 2; }
  };

  // The centroids, between the least and the greatest value, which have no weight.
  std::vector<Step> steps_;
};

}  // namespace guccho::t_digest
