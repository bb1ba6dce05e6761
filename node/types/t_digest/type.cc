// The definition of t-digests.
#include "node/types/sketches/commands/definition.h"
#include "node/types/t_digest/commands/handlers.h"
#include "node/types/t_digest/digest.h"

namespace guccho::types {

const Definition& t_digest_type() {
  static const sketches::SketchType type(t_digest::format(), commands::records::t_digests());
  return type;
}

}  // namespace guccho::types
