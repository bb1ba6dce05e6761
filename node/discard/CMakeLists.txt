guccho_library(guccho_discard SOURCES door.cc DEPS guccho_base guccho_timelines)
