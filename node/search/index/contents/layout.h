// Where the records of an index keep each field.
#pragma once

#include "node/search/schema/definition.h"

namespace guccho::search::indexing {

struct Layout {
  struct Place {
    std::optional<uint16_t> codes;      // the section of a NUMERIC or GEO field
    std::optional<uint16_t> sort_text;  // a section that is empty without a value, and else has one byte before it
    std::optional<uint8_t> text_field;  // as in Occurrence
  };

  explicit Layout(const Definition& definition);

  std::vector<Place> fields;
  std::vector<double> weights;  // of the TEXT fields
  uint16_t sections = 0;
};

}  // namespace guccho::search::indexing
