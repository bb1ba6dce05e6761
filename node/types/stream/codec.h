// Streams in RDB.
#pragma once

#include "node/rdb/codec.h"
#include "node/types/stream/stream_image.h"

namespace guccho::rdb {

const Codec& stream_codec();

// RESTORE's payload.
std::string dump_stream(const store::StreamImage& stream);
// The payload of a stream as if it had never had an entry, with its groups and their pending entries.
std::string dump_stream_groups(const store::Entry& entry);

}  // namespace guccho::rdb
