// AND, OR, NOT and the optional clause. Scores are summed in the query's order, so every index rounds them alike.
#include "node/search/index/conditions/operators.h"

namespace guccho::search::indexing {
namespace {

class AllCondition final : public Condition {
 public:
  using Condition::Condition;

 private:
  bool test() override { return true; }
};

class AndCondition final : public Condition {
 public:
  AndCondition(Evaluation& evaluation, Conditions children, Proximity proximity)
      : Condition(evaluation), children_(std::move(children)), proximity_(proximity) {
    for (const auto& child : children_) narrowest_first_.push_back({child.get()});
  }

  size_t estimate() override {
    for (Ranked& ranked : narrowest_first_) ranked.estimate = ranked.child->estimate();
    std::ranges::sort(narrowest_first_, {}, &Ranked::estimate);
    return narrowest_first_.front().estimate;
  }

  void append_positions(Positions& out) override {
    for (const auto& child : children_) child->append_positions(out);
  }

 private:
  struct Ranked {
    Condition* child = nullptr;
    size_t estimate = 0;
  };

  // It returns at the first disagreement, so that the caller can end the step there.
  DocumentId propose(DocumentId from) override {
    for (const Ranked& ranked : narrowest_first_) {
      if (const DocumentId next = ranked.child->seek(from); next != from) return next;
    }
    return from;
  }

  bool test() override {
    return std::ranges::all_of(narrowest_first_, &Condition::matches, &Ranked::child) &&
           (!proximity_.restricts() || words_are_near());
  }

  bool words_are_near() {
    positions_.resize(children_.size());
    words_.clear();
    for (size_t i = 0; i < children_.size(); ++i) {
      Positions& positions = positions_[i];
      positions.clear();
      children_[i]->append_positions(positions);
      evaluation_.budget.spend(2 + 2 * positions.size());
      std::ranges::sort(positions);
      if (!positions.empty()) words_.emplace_back(positions.begin(), std::unique(positions.begin(), positions.end()));
    }
    return proximity_.holds(words_);
  }

  double unweighted_score() override {
    double sum = 0;
    for (const auto& child : children_) sum += child->score();
    return sum;
  }

  Conditions children_;
  std::vector<Ranked> narrowest_first_;
  Proximity proximity_;
  std::vector<Positions> positions_;
  std::vector<std::span<const uint32_t>> words_;
};

class OrCondition final : public Condition {
 public:
  OrCondition(Evaluation& evaluation, Conditions children) : Condition(evaluation), children_(std::move(children)) {}

  size_t estimate() override {
    size_t sum = 0;
    for (const auto& child : children_) sum += child->estimate();
    return sum;
  }

  void append_positions(Positions& out) override {
    for (const auto& child : children_) {
      if (child->matches()) child->append_positions(out);
    }
  }

 private:
  DocumentId propose(DocumentId from) override {
    DocumentId lowest = kNoId;
    for (size_t i = 0; i < children_.size() && lowest != from; ++i) lowest = std::min(lowest, children_[i]->seek(from));
    return lowest;
  }

  bool test() override { return std::ranges::any_of(children_, &Condition::matches); }

  double unweighted_score() override {
    double total = 0;
    for (const auto& child : children_) {
      if (child->matches()) total = evaluation_.scoring.of_alternatives(total, child->score());
    }
    return total;
  }

  Conditions children_;
};

class NotCondition final : public Condition {
 public:
  NotCondition(Evaluation& evaluation, ConditionPtr child) : Condition(evaluation), child_(std::move(child)) {}

 private:
  bool test() override { return !child_->matches(); }
  double unweighted_score() override { return 0; }

  ConditionPtr child_;
};

class OptionalCondition final : public Condition {
 public:
  OptionalCondition(Evaluation& evaluation, ConditionPtr child) : Condition(evaluation), child_(std::move(child)) {}

 private:
  bool test() override { return true; }
  double unweighted_score() override { return child_->matches() ? child_->score() : 0; }

  ConditionPtr child_;
};

}  // namespace

ConditionPtr every_document(Evaluation& evaluation) {
  return std::make_unique<AllCondition>(evaluation);
}

ConditionPtr intersection_of(Evaluation& evaluation, Conditions children, Proximity proximity) {
  if (children.size() < 2) return union_of(evaluation, std::move(children));
  return std::make_unique<AndCondition>(evaluation, std::move(children), proximity);
}

ConditionPtr union_of(Evaluation& evaluation, Conditions children) {
  if (children.size() == 1) return std::move(children.front());
  return std::make_unique<OrCondition>(evaluation, std::move(children));
}

ConditionPtr negation_of(Evaluation& evaluation, ConditionPtr child) {
  return std::make_unique<NotCondition>(evaluation, std::move(child));
}

ConditionPtr optional_of(Evaluation& evaluation, ConditionPtr child) {
  return std::make_unique<OptionalCondition>(evaluation, std::move(child));
}

}  // namespace guccho::search::indexing
