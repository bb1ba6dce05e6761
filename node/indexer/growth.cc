// A bitmap of hashes counts the distinct words.
#include "node/indexer/growth.h"

#include "node/search/text/tokenizer.h"
#include "node/search/vectors/elements.h"
#include "node/store/key.h"

namespace guccho::indexer {
namespace {

constexpr size_t kBytesPerTerm = 240;
constexpr size_t kBytesPerValue = 32;
constexpr size_t kCostPerWord = 10;

size_t growth_of_vector(const search::VectorOptions& options) {
  constexpr size_t kBytesPerLink = 16;
  return kBytesPerTerm + 2 * search::vector_bytes(options) + options.m * kBytesPerLink;
}

// The bitmap has a bit for each byte of text, so few words share one.
size_t bits_for(const search::Document& document) {
  size_t bits = 1;
  for (const search::FieldValues& values : document.fields) {
    for (const std::string_view text : values.texts) bits += text.size();
  }
  return bits;
}

}  // namespace

search::Stepwise estimate_growth(const search::Definition& definition, const search::Document& document,
                                 search::Pace& pace, Growth& growth) {
  std::pmr::vector<bool> seen(bits_for(document), pace.scratch());
  // Returns the cost.
  const auto count = [&](std::string_view word) {
    const size_t bit = store::hash_bytes(word) % seen.size();
    growth.bytes += seen[bit] ? kBytesPerValue : kBytesPerTerm;
    ++growth.words;
    seen[bit] = true;
    return kCostPerWord + word.size();
  };
  for (size_t i = 0; i < document.fields.size(); ++i) {
    const search::Field& field = definition.fields[i];
    const search::FieldValues& values = document.fields[i];
    if (field.type == search::FieldType::kVector) {
      growth.bytes += values.texts.size() * growth_of_vector(field.vector);
      continue;
    }
    growth.bytes += (values.numbers.size() + values.texts.size()) * kBytesPerValue;
    for (const std::string_view text : values.texts) {
      growth.bytes += 2 * text.size();
      if (field.type == search::FieldType::kText && !field.no_index) {
        for (search::Tokenizer tokens(text, definition.accents()); const search::Token* token = tokens.next();) {
          if (pace.is_due_after(count(token->text))) co_yield {};
        }
      } else if (field.type == search::FieldType::kTag && !field.no_index) {
        for (search::TagSplitter tags(text, field.separator);
             const std::optional<std::string_view> tag = tags.next();) {
          if (pace.is_due_after(count(*tag))) co_yield {};
        }
      }
    }
  }
}

}  // namespace guccho::indexer
