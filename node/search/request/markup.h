// Highlights and summarizes the text of one field.
#pragma once

#include "node/search/request/markup_options.h"
#include "node/search/request/word_finder.h"

namespace guccho::search {

std::string marked_up(std::string_view text, std::span<const TextWord> words, size_t field,
                      const MarkupOptions& options);

}  // namespace guccho::search
