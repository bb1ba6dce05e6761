// Converts a slot claim (the proposal of a new owner for some slots) to and from one line of text. The line appears in
// the state file, and in the reply that the target of a slot move sends to the source:
//   <from id> <to id> <epoch> <kept epoch> <moved slots> <kept slots>
// "Kept" is what the target had before. A list of slots looks like "0-99,200-200"; "-" is the empty list.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "node/bus/message.h"

namespace guccho::cluster {

std::string print_claim(const bus::Claim& claim);
std::optional<bus::Claim> parse_claim(std::string_view text);

std::string print_slot_list(const std::vector<SlotRange>& ranges);
std::optional<std::vector<SlotRange>> parse_slot_list(std::string_view text);

}  // namespace guccho::cluster
