// The flags of the commands of `kubectl guccho` that use a store.
#pragma once

#include "operator/app/options.h"

namespace CLI {
class App;
}

namespace guccho::ops::app {

void add_plugin_top(CLI::App& command, Plugin& out);
void add_plugin_backup(CLI::App& command, Plugin& out);
void add_plugin_restore(CLI::App& command, Plugin& out);
void add_plugin_recover(CLI::App& command, Plugin& out);
void add_plugin_rewind(CLI::App& command, Plugin& out);
// Empty: the flags go together.
std::string conflict_of_plugin_flags(const Plugin& command);

}  // namespace guccho::ops::app
