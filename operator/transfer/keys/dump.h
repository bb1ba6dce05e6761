// Reading keys by DUMP. A payload is taken apart as it arrives, so a big key takes little memory.
#pragma once

#include <functional>

#include "operator/transfer/client/connection.h"
#include "operator/transfer/keys/key_sink.h"

namespace guccho::transfer {

// Of the selected database. The sink gets the key under `name`, or nothing if the key is absent.
Status dump_key(Connection& server, std::string_view key, std::string_view name, KeySink& sink);

// All keys of one server by SCAN, and its function libraries. A key may come twice. `advanced` gets each batch's size.
Status scan_keys(Connection& server, KeySink& sink, const std::function<void(size_t)>& advanced);

// By INFO, in all databases.
Result<uint64_t> count_keys(Connection& server);

}  // namespace guccho::transfer
