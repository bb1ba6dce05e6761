guccho_library(guccho_locks
  SOURCES acquisition.cc lock_table.cc record.cc
  DEPS guccho_base guccho_slots)
