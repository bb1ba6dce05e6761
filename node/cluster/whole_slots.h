// Reply texts for moves of whole slots. The core produces them, and the runtime of the move's source reads them.
#pragma once

#include <string_view>

namespace guccho::cluster {

// A target refuses a slot with this prefix and the slot's number if SETSLOT is already importing that slot. Some of the
// slot's keys may then be on the target.
inline constexpr std::string_view kOpenSlot = "OPENSLOT ";
// LeaveSlots returns this if the voters must confirm the switch. "OK" means the unconfirmed switch of older releases.
inline constexpr std::string_view kConfirmedSwitch = "CONFIRMED";

}  // namespace guccho::cluster
