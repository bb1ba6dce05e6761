// One exact term: a word, a stem, a tag or a missing field.
#pragma once

#include "node/search/index/conditions/word_hits.h"

namespace guccho::search::indexing {

class TermCondition final : public Condition {
 public:
  // Only words and stems have `fields`.
  TermCondition(Evaluation& evaluation, std::string name, std::optional<TextFields> fields = std::nullopt);

  size_t estimate() override;
  void append_positions(Positions& out) override;

 private:
  DocumentId propose(DocumentId from) override;
  bool test() override;
  double unweighted_score() override;
  void look_up();

  std::string name_;
  std::optional<WordHits> hits_;
  double rarity_;
  uint64_t looked_up_in_ = 0;
  std::optional<TermId> term_;
  Term::Cursor documents_;
};

}  // namespace guccho::search::indexing
