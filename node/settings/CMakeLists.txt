guccho_library(guccho_settings COLD SOURCES exchange.cc journal.cc setting.cc table.cc DEPS guccho_base guccho_bus)
