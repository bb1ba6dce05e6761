// Moves all texts into one buffer.
#include "node/indexer/document_copy.h"

namespace guccho::indexer {

DocumentCopy::DocumentCopy(const search::Document& original, std::pmr::memory_resource& memory)
    : bytes_(&memory), document_(original) {
  const auto for_each_text = [this](const auto& visit) {
    visit(document_.key);
    for (search::FieldValues& values : document_.fields) {
      for (std::string_view& text : values.texts) visit(text);
    }
  };
  size_t size = 0;
  for_each_text([&size](std::string_view text) { size += text.size(); });
  bytes_.reserve(size);
  for_each_text([this](std::string_view& text) {
    const size_t start = bytes_.size();
    text = std::string_view(bytes_.append(text)).substr(start);
  });
}

}  // namespace guccho::indexer
