// Counts the documents of a query's words, and sums the counts of several indexes.
#include "node/search/index/statistics.h"

#include "node/search/index/contents/term_walk.h"
#include "node/search/index/execution/word_expander.h"
#include "node/search/index/index.h"
#include "node/search/schema/wire.h"

namespace guccho::search {
namespace {

void append_scored_words(const Clause& clause, std::vector<const Word*>& out) {
  std::span<const Clause> children;
  if (const auto* word = std::get_if<Word>(&clause.node)) out.push_back(word);
  if (const auto* node = std::get_if<Intersection>(&clause.node)) children = node->children;
  if (const auto* node = std::get_if<Union>(&clause.node)) children = node->children;
  if (const auto* node = std::get_if<Optional>(&clause.node)) children = node->children;
  for (const Clause& child : children) append_scored_words(child, out);
}

std::vector<const Word*> scored_words(const Query& query) {
  std::vector<const Word*> words;
  append_scored_words(query.root, words);
  return words;
}

}  // namespace

std::string Statistics::encode() const {
  std::string encoded;
  WireWriter writer(encoded);
  writer.integer(documents);
  writer.integer(total_length);
  for (const auto& [term, frequency] : frequencies) {
    writer.text(term);
    writer.integer(frequency);
  }
  return encoded;
}

Status Statistics::add(std::string_view encoded) {
  WireReader reader(encoded);
  documents += reader.integer();
  total_length += reader.integer();
  while (!reader.at_end()) {
    const std::string term(reader.text());
    frequencies[term] += reader.integer();
  }
  if (reader.failed()) return fail("ERR a shard sent invalid search statistics");
  return {};
}

bool needs_statistics(const Query& query) {
  const Scorer scorer = query.scorer;
  if (scorer == Scorer::kDisMax || scorer == Scorer::kDocScore || scorer == Scorer::kHamming) return false;
  return !scored_words(query).empty();
}

class StatisticsScan::Counter {
 public:
  Counter(indexing::Contents& contents, const Query& query) : contents_(contents) {
    indexing::WordExpander expander(contents, query);
    for (const Word* word : scored_words(query)) {
      if (word->pattern.kind != Pattern::Kind::kExact) continue;
      for (auto& form : expander.forms_of(*word)) result_.frequencies.emplace(std::move(form.term_name), 0);
    }
    next_ = result_.frequencies.begin();
  }

  const Statistics& result() const { return result_; }

  Progress step(const SlotSet* slots, indexing::Budget budget) {
    for (; next_ != result_.frequencies.end(); ++next_, walk_ = {}) {
      if (budget.exhausted() || !count_term(slots, budget)) return Progress::kMore;
    }
    const auto [documents, length] = contents_.totals.of(slots);
    result_.documents = documents;
    result_.total_length = length;
    return Progress::kDone;
  }

 private:
  bool count_term(const SlotSet* slots, indexing::Budget& budget) {
    budget.spend(indexing::kLookupCost);
    const auto term = contents_.dictionary.find(next_->first);
    if (!term) return true;
    if (slots == nullptr) {
      next_->second = contents_.dictionary[*term].documents();
      return true;
    }
    return walk_.step_in(contents_.dictionary[*term], budget, [&](const indexing::Term&, DocumentId id) {
      budget.spend(indexing::kCacheMissCost);
      if (slots->contains(contents_.records[id]->slot())) ++next_->second;
      return true;
    });
  }

  const indexing::Contents& contents_;
  Statistics result_;
  decltype(Statistics::frequencies)::iterator next_;
  indexing::TermWalk walk_;
};

StatisticsScan::StatisticsScan(Index& index, const Query& query)
    : counter_(std::make_unique<Counter>(*index.contents_, query)) {}

StatisticsScan::~StatisticsScan() = default;

Result<Progress> StatisticsScan::step(const Visibility& visibility, size_t budget) {
  return counter_->step(visibility.slots, {std::max<size_t>(budget, 1)});
}

const Statistics& StatisticsScan::result() const {
  return counter_->result();
}

}  // namespace guccho::search
