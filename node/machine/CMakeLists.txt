guccho_library(guccho_machine COLD SOURCES machine.cc DEPS guccho_base guccho_config guccho_files)
