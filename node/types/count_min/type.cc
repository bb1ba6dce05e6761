// The definition of count-min sketches.
#include "node/types/count_min/commands/handlers.h"
#include "node/types/count_min/counters.h"
#include "node/types/sketches/commands/definition.h"

namespace guccho::types {

const Definition& count_min_type() {
  static const sketches::SketchType type(count_min::format(), commands::records::count_min_sketches());
  return type;
}

}  // namespace guccho::types
