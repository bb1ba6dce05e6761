// Which form of hashes with fields that expire the target of a MIGRATE reads. MIGRATE has no hello that would tell.
#pragma once

#include <string>

#include "node/base/result.h"
#include "node/net/client.h"
#include "node/rdb/format.h"

namespace guccho::migration {

// Asks for INFO. Fails when the target says that it is too old for such hashes. One that does not say gets Redis' form.
Result<rdb::Flavor> ask_flavor(net::Client& target);

}  // namespace guccho::migration
