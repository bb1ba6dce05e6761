// Numbers the words through all TEXT fields, and puts each stem at the position of its word.
#include "node/search/index/contents/analyzer.h"

#include <bitset>

#include "node/search/text/fold.h"
#include "node/search/text/tokenizer.h"

namespace guccho::search::indexing {
namespace {

constexpr size_t kShortestStemmedWord = 4;  // in bytes, as in Redis

class Analyzer {
 public:
  Analyzer(Contents& contents, Pace& pace) : contents_(contents), pace_(pace) {}

  Stepwise add_fields(const Document& document) {
    for (size_t number = 0; number < document.fields.size(); ++number) {
      const Field& field = contents_.definition->fields[number];
      const FieldValues& values = document.fields[number];
      if (field.index_missing && values.texts.empty() && values.numbers.empty())
        others_.push_back({term(kMissingSpace, field.name)});
      if (field.no_index || values.texts.empty()) continue;
      if (field.type == FieldType::kText)
        co_yield std::ranges::elements_of(add_texts(field, *contents_.layout.fields[number].text_field, values.texts));
      if (field.type == FieldType::kTag) co_yield std::ranges::elements_of(add_tags(field, number, values.texts));
    }
  }

  Stepwise finish(Analysis& analysis) {
    analysis.length = static_cast<uint32_t>(words_.size());
    co_yield std::ranges::elements_of(sort_occurrences(words_, pace_));
    for (Occurrences rest = words_; !rest.empty();) {
      const Occurrences word = take_term(rest);
      analysis.top_frequency = std::max(analysis.top_frequency, frequency(word));
      add_stems(word);
      if (pace_.is_due_after(kTermCost + word.size())) co_yield {};
    }
    co_yield std::ranges::elements_of(sort_occurrences(others_, pace_));
    analysis.occurrences.reserve(words_.size() + others_.size());
    co_yield std::ranges::elements_of(merge_occurrences(words_, others_, analysis.occurrences, pace_));
  }

 private:
  static constexpr size_t kTermCost = 2 * kLookupCost;

  TermId term(size_t space, std::string_view text) {
    const TermId id = contents_.dictionary.find_or_create(term_name(space, text));
    if (pace_.pauses()) contents_.dictionary.pin(id);
    return id;
  }

  Stepwise add_texts(const Field& field, uint8_t text_field, Args texts) {
    stemmed_[text_field] = !field.no_stem;
    for (size_t i = 0; i < texts.size(); ++i) {
      if (i > 0) position_ += kValueGap;
      if (texts[i].empty() && field.index_empty) others_.push_back({term(kWordSpace, ""), position_++, text_field});
      for (Tokenizer tokens(texts[i], contents_.definition->accents()); const Token* token = tokens.next();) {
        if (!contents_.stop_words.excludes(*token))
          words_.push_back({term(kWordSpace, token->text), position_++, text_field});
        if (pace_.is_due_after(kTermCost + token->text.size())) co_yield {};
      }
    }
  }

  Stepwise add_tags(const Field& field, size_t space, Args texts) {
    for (const std::string_view text : texts) {
      for (TagSplitter tags(text, field.separator); const std::optional<std::string_view> tag = tags.next();) {
        if (!tag->empty() || field.index_empty)
          others_.push_back({field.case_sensitive ? term(space, *tag) : term(space, fold_case(*tag))});
        if (pace_.is_due_after(kTermCost + tag->size())) co_yield {};
      }
    }
  }

  double frequency(Occurrences word) const {
    double sum = 0;
    for (const Occurrence use : word) sum += contents_.layout.weights[use.text_field];
    return sum;
  }

  // A word that is its own stem needs no second term, since a query also looks for its stem among the words.
  void add_stems(Occurrences word) {
    if (std::ranges::none_of(word, [&](Occurrence use) { return stemmed_.test(use.text_field); })) return;
    const std::string_view text = contents_.dictionary[word.front().term].text();
    if (text.size() < kShortestStemmedWord) return;
    if (const std::string stem = contents_.stemmer.stem(text); stem != text) add_stem(word, stem);
  }

  void add_stem(Occurrences word, std::string_view stem) {
    const TermId id = term(kStemSpace, stem);
    for (const Occurrence use : word) {
      if (stemmed_.test(use.text_field)) others_.push_back({id, use.position, use.text_field});
    }
  }

  Contents& contents_;
  Pace& pace_;
  OccurrenceList words_{pace_.scratch()};
  OccurrenceList others_{pace_.scratch()};
  std::bitset<Definition::kMostTextFields> stemmed_;
  uint32_t position_ = 0;
};

}  // namespace

Stepwise analyze(Contents& contents, const Document& document, Pace& pace, Analysis& analysis) {
  Analyzer analyzer(contents, pace);
  co_yield std::ranges::elements_of(analyzer.add_fields(document));
  co_yield std::ranges::elements_of(analyzer.finish(analysis));
}

}  // namespace guccho::search::indexing
