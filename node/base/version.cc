// The release number, which the build takes from version.txt.
#include "node/base/version.h"

namespace guccho {

std::string_view release_version() {
  return GUCCHO_VERSION;
}

std::array<uint8_t, 3> release_numbers() {
  return {GUCCHO_VERSION_NUMBERS};
}

}  // namespace guccho
