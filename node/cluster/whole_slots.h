// Reply texts that the core produces during a slot move. The source node's runtime parses them.
#pragma once

#include <string_view>

namespace guccho::cluster {

// A target refuses a slot move if SETSLOT is already importing one of the slots, since some of that slot's keys may
// then be on the target. The error begins with this prefix and the slot's number.
inline constexpr std::string_view kOpenSlot = "OPENSLOT ";
// The request LeaveSlots begins a slot move. It returns this text if the voters must confirm the new owner. It returns
// "OK" if another server is involved: the slots then change owner without a vote.
inline constexpr std::string_view kConfirmedSwitch = "CONFIRMED";

}  // namespace guccho::cluster
