// What administrators and their tools expect of a daemon.
#pragma once

#include <span>
#include <string_view>

#include "node/base/descriptor.h"
#include "node/base/result.h"

namespace guccho::app {

// Overwrites passwords in the process' own arguments, which every user of the machine can read.
void hide_secrets(std::span<char*> argv);

// Goes on in a child process. Call it before any thread starts. The parent waits for detach() and ends with status 0
// then, or with 1 if the child ends first. So a start that fails is seen in the terminal.
Result<Descriptor> fork_daemon();
// Lets the parent end, and gives up its terminal.
void detach(Descriptor parent);

// Whether a service manager waits to hear of this process (Type=notify).
bool has_service_manager();
// Sends it a state, such as "READY=1", as sd_notify(3) describes. A failure is logged.
void notify_service_manager(std::string_view state);

}  // namespace guccho::app
