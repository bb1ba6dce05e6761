// Redis 8.8 saves a document as CBOR (RFC 8949), with little-endian typed arrays (RFC 8746).
#pragma once

#include "node/base/result.h"
#include "node/resp/buffer.h"

namespace guccho::json {

// Appends JSON text, which a parser must still check. Refuses what JSON lacks.
Status print_cbor(resp::Buffer& out, std::string_view cbor);

}  // namespace guccho::json
