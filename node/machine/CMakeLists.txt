guccho_library(guccho_machine SOURCES machine.cc DEPS guccho_base guccho_config guccho_files)
