// What the core of one node says about slots that move as a whole, and the runtime of another reads.
#pragma once

#include <string_view>

namespace guccho::cluster {

// The refusal to receive a slot begins so, and names it, when SETSLOT has opened that slot here: some keys may be here.
inline constexpr std::string_view kOpenSlot = "OPENSLOT ";
// The answer to LeaveSlots when the switch is to be confirmed by the voters. With "OK", it is that of older releases.
inline constexpr std::string_view kConfirmedSwitch = "CONFIRMED";

}  // namespace guccho::cluster
