// Each field gets an equal share of what the shorter ones have left.
#include "node/indexer/text_limit.h"

#include <algorithm>

#include "node/search/text/tokenizer.h"

namespace guccho::indexer {
namespace {

size_t bytes_of(const search::FieldValues& values) {
  size_t bytes = 0;
  for (const std::string_view text : values.texts) bytes += text.size();
  return bytes;
}

// The front of a word or of a tag would be another one. A text without ASCII's separators is cut anywhere.
std::string_view whole_terms(const search::Field& field, std::string_view front) {
  if (field.type == search::FieldType::kTag) {
    const size_t end = field.separator ? front.rfind(*field.separator) : std::string_view::npos;
    return front.substr(0, end == std::string_view::npos ? 0 : end);
  }
  const auto last = std::find_if(front.rbegin(), front.rend(), search::is_separator);
  return last == front.rend() ? front : std::string_view(front.begin(), last.base());
}

void cut_field(const search::Field& field, std::vector<std::string_view>& texts, size_t room) {
  const auto first_cut = std::ranges::find_if(texts, [&room](std::string_view text) {
    if (text.size() > room) return true;
    room -= text.size();
    return false;
  });
  if (first_cut == texts.end()) return;
  *first_cut = whole_terms(field, first_cut->substr(0, room));
  texts.erase(first_cut + 1, texts.end());
}

}  // namespace

size_t cut_texts(const search::Definition& definition, search::Document& document, size_t max_bytes) {
  std::vector<std::pair<size_t, size_t>> by_size;
  for (size_t field = 0; field < document.fields.size(); ++field) {
    const search::FieldType type = definition.fields[field].type;
    if (type == search::FieldType::kText || type == search::FieldType::kTag)
      by_size.emplace_back(bytes_of(document.fields[field]), field);
  }
  std::ranges::sort(by_size);
  size_t cut = 0;
  for (size_t fields_left = by_size.size(); const auto& [bytes, field] : by_size) {
    cut_field(definition.fields[field], document.fields[field].texts, max_bytes / fields_left--);
    const size_t kept = bytes_of(document.fields[field]);
    max_bytes -= kept;
    cut += bytes - kept;
  }
  return cut;
}

}  // namespace guccho::indexer
