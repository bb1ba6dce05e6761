// The command lines of backup, restore, import, compare, takeover and top.
#pragma once

#include <optional>

#include "operator/app/options.h"

namespace CLI {
class App;
}

namespace guccho::ops::app {

void add_where(CLI::App& command, Where& where);
void add_top(CLI::App& command, Top& values);
// The parser sets `verb` for the one that is given.
void add_transfer_commands(CLI::App& app, Transfer& values, std::optional<Transfer::Verb>& verb);
// Print for a combination that the parser cannot refuse.
Command transfer_of(Transfer::Verb verb, Transfer values);

}  // namespace guccho::ops::app
