// The definition of cuckoo filters.
#include "node/types/cuckoo/commands/handlers.h"
#include "node/types/cuckoo/shape.h"
#include "node/types/sketches/commands/definition.h"

namespace guccho::types {

const Definition& cuckoo_type() {
  static const sketches::SketchType type(cuckoo::format(), commands::records::cuckoo_filters());
  return type;
}

}  // namespace guccho::types
