guccho_library(guccho_timelines SOURCES comparison.cc history.cc history_text.cc DEPS guccho_base)
