// Stems the words of a query.
#include "node/search/index/execution/word_expander.h"

namespace guccho::search::indexing {

WordExpander::WordExpander(Contents& contents, const Query& query) : contents_(contents) {
  if (query.verbatim) return;
  if (!query.language.empty() && query.language != contents.definition->language)
    other_language_.emplace(query.language);
  for (size_t i = 0; i < contents.layout.fields.size(); ++i) {
    if (const auto text_field = contents.layout.fields[i].text_field) {
      stemmed_[*text_field] = !contents.definition->fields[i].no_stem;
    }
  }
}

TextFields WordExpander::fields_of(const Word& word) const {
  TextFields fields;
  for (size_t i = 0; i < contents_.layout.fields.size(); ++i) {
    if (const auto text_field = contents_.layout.fields[i].text_field) fields[*text_field] = word.fields[i];
  }
  return fields;
}

std::vector<WordExpander::Form> WordExpander::forms_of(const Word& word) {
  const std::string& text = word.pattern.text;
  std::vector<Form> forms{{term_name(kWordSpace, text), fields_of(word)}};
  const TextFields stemmed = forms.front().fields & stemmed_;
  if (word.verbatim || stemmed.none()) return forms;

  const std::string stem = (other_language_ ? *other_language_ : contents_.stemmer).stem(text);
  forms.push_back({term_name(kStemSpace, stem), stemmed});
  if (stem != text) forms.push_back({term_name(kWordSpace, stem), stemmed});
  return forms;
}

}  // namespace guccho::search::indexing
