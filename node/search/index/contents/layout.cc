// Assigns sections to fields.
#include "node/search/index/contents/layout.h"

namespace guccho::search::indexing {

Layout::Layout(const Definition& definition) {
  uint16_t next_section = 1;
  for (const Field& field : definition.fields) {
    Place& place = fields.emplace_back();
    if (field.type == FieldType::kVector) continue;
    if (field.type == FieldType::kNumeric || field.type == FieldType::kGeo) place.codes = next_section++;
    if (field.type != FieldType::kNumeric && field.sortable) place.sort_text = next_section++;
    if (field.type == FieldType::kText) {
      place.text_field = static_cast<uint8_t>(weights.size());
      weights.push_back(field.weight);
    }
  }
  sections = next_section + 1;
}

}  // namespace guccho::search::indexing
