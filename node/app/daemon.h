// What administrators and their tools expect of a daemon.
#pragma once

#include <span>
#include <string_view>

namespace guccho::app {

// Overwrites passwords in the process' own arguments, which every user of the machine can read.
void hide_secrets(std::span<char*> argv);

// Whether a service manager waits to hear of this process (Type=notify).
bool has_service_manager();
// Sends it a state, such as "READY=1", as sd_notify(3) describes. A failure is logged.
void notify_service_manager(std::string_view state);

}  // namespace guccho::app
