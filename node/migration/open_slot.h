// A slot that CLUSTER SETSLOT opened and nobody closed, as an interrupted `redis-cli --cluster reshard` leaves it: some
// of its keys are at the other node, and clients are sent there for them. It is finished as it was begun, key by key.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "node/base/result.h"
#include "node/base/types.h"
#include "node/base/wakeup.h"
#include "node/slots/slots.h"

namespace guccho::migration {

class Migrations;
class Host;

// Sends a request to the target, and returns its answer of one line.
using AskTarget = std::function<Result<std::string>(const std::vector<std::string>&)>;

// On a thread that may wait. Returns how many keys went. One that ends early leaves the slot open: the same again goes
// on. Of a key that both nodes have, this one's value counts: clients were served it.
Result<uint64_t> finish_open_slot(Host& node, Migrations& migrations, Slot slot, const NodeId& target,
                                  const AskTarget& ask, const Wakeup& stop);

}  // namespace guccho::migration
