guccho_library(guccho_hotkeys
  SOURCES big_keys.cc hot_keys.cc ranking.cc session.cc sketch.cc tracker.cc
  DEPS guccho_base guccho_slots guccho_store)
