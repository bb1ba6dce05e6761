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
  explicit Analyzer(Contents& contents) : contents_(contents) {}

  void add_field(size_t number, const FieldValues& values) {
    const Field& field = contents_.definition->fields[number];
    if (field.index_missing && values.texts.empty() && values.numbers.empty()) {
      others_.push_back({term(kMissingSpace, field.name)});
    }
    if (field.no_index) return;
    if (field.type == FieldType::kText) add_texts(field, *contents_.layout.fields[number].text_field, values.texts);
    if (field.type == FieldType::kTag) add_tags(field, number, values.texts);
  }

  Analysis finish() {
    Analysis analysis{.length = static_cast<uint32_t>(words_.size())};
    std::ranges::sort(words_, {}, kOrder);
    for (Occurrences rest = words_; !rest.empty();) {
      const Occurrences word = take_term(rest);
      analysis.top_frequency = std::max(analysis.top_frequency, frequency(word));
      add_stems(word);
    }
    std::ranges::sort(others_, {}, kOrder);
    analysis.occurrences.resize(words_.size() + others_.size());
    std::ranges::merge(words_, others_, analysis.occurrences.begin(), {}, kOrder, kOrder);
    return analysis;
  }

 private:
  static constexpr auto kOrder = [](Occurrence use) { return uint64_t{use.term} << 32 | use.position; };

  TermId term(size_t space, std::string_view text) {
    return contents_.dictionary.find_or_create(term_name(space, text));
  }

  void add_texts(const Field& field, uint8_t text_field, Args texts) {
    stemmed_[text_field] = !field.no_stem;
    for (size_t i = 0; i < texts.size(); ++i) {
      if (i > 0) position_ += kValueGap;
      if (texts[i].empty() && field.index_empty) others_.push_back({term(kWordSpace, ""), position_++, text_field});
      for (Tokenizer tokens(texts[i], contents_.definition->accents()); const Token* token = tokens.next();) {
        if (!contents_.stop_words.excludes(*token))
          words_.push_back({term(kWordSpace, token->text), position_++, text_field});
      }
    }
  }

  void add_tags(const Field& field, size_t space, Args texts) {
    for (const std::string_view text : texts) {
      for (const std::string_view tag : split_tags(text, field.separator)) {
        if (tag.empty() && !field.index_empty) continue;
        others_.push_back({field.case_sensitive ? term(space, tag) : term(space, fold_case(tag))});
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
  std::vector<Occurrence> words_;
  std::vector<Occurrence> others_;
  std::bitset<Definition::kMostTextFields> stemmed_;
  uint32_t position_ = 0;
};

}  // namespace

Analysis analyze(Contents& contents, const Document& document) {
  Analyzer analyzer(contents);
  for (size_t field = 0; field < document.fields.size(); ++field) analyzer.add_field(field, document.fields[field]);
  return analyzer.finish();
}

}  // namespace guccho::search::indexing
