guccho_library(guccho_memory SOURCES budget.cc DEPS guccho_base)
