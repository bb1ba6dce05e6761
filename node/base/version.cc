// The release number, which the build takes from version.txt.
#include "node/base/version.h"

namespace guccho {

std::string_view release_version() {
  return GUCCHO_VERSION;
}

}  // namespace guccho
