guccho_library(guccho_bus SOURCES decode.cc delta.cc encode.cc framer.cc light.cc names.cc DEPS guccho_base guccho_slots guccho_timelines)
