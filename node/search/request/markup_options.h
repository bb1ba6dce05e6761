// The arguments of HIGHLIGHT and SUMMARIZE.
#pragma once

#include "node/search/query/query.h"
#include "node/search/schema/arguments.h"

namespace guccho::search {

struct MarkupOptions {
  FieldMask highlighted;
  std::string open_tag = "<b>";
  std::string close_tag = "</b>";

  FieldMask summarized;
  size_t fragments = 3;
  size_t fragment_words = 20;
  std::string separator = "... ";

  FieldMask fields() const { return highlighted | summarized; }
};

// Returns false if the next argument is neither HIGHLIGHT nor SUMMARIZE.
bool read_markup_option(ArgumentReader& args, const Definition& definition, MarkupOptions& options);

}  // namespace guccho::search
