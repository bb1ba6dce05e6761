// A bitmap of hashes counts the distinct words.
#include "node/indexer/growth.h"

#include "node/search/text/tokenizer.h"
#include "node/search/vectors/elements.h"
#include "node/store/key.h"

namespace guccho::indexer {
namespace {

constexpr size_t kBytesPerTerm = 240;
constexpr size_t kBytesPerValue = 32;
constexpr size_t kHashBits = size_t{1} << 21;

}  // namespace

size_t growth_of_vector(const search::VectorOptions& options) {
  constexpr size_t kBytesPerLink = 16;
  return kBytesPerTerm + 2 * search::vector_bytes(options) + options.m * kBytesPerLink;
}

size_t estimate_growth(const search::Definition& definition, const search::Document& document) {
  std::vector<bool> seen(kHashBits);
  size_t bytes = 0;
  for (size_t i = 0; i < document.fields.size(); ++i) {
    const search::FieldValues& values = document.fields[i];
    if (definition.fields[i].type == search::FieldType::kVector) {
      bytes += values.texts.size() * growth_of_vector(definition.fields[i].vector);
      continue;
    }
    bytes += values.numbers.size() * kBytesPerValue + values.texts.size() * kBytesPerTerm;
    for (const std::string_view text : values.texts) {
      bytes += 2 * text.size();
      for (search::Tokenizer tokens(text, definition.accents()); const search::Token* token = tokens.next();) {
        const size_t bit = store::hash_bytes(token->text) % kHashBits;
        bytes += seen[bit] ? kBytesPerValue : kBytesPerTerm;
        seen[bit] = true;
      }
    }
  }
  return bytes;
}

}  // namespace guccho::indexer
