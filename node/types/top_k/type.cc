// The definition of Top-K lists.
#include "node/types/sketches/commands/definition.h"
#include "node/types/top_k/commands/handlers.h"
#include "node/types/top_k/layout.h"

namespace guccho::types {

const Definition& top_k_type() {
  static const sketches::SketchType type(top_k::format(), commands::records::top_k_lists());
  return type;
}

}  // namespace guccho::types
