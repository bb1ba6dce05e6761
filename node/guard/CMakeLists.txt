guccho_library(guccho_guard COLD SOURCES dialler.cc standing.cc DEPS guccho_base guccho_bus guccho_settings)
