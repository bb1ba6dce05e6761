guccho_library(guccho_locks
  SOURCES acquisition.cc commit.cc commit_record.cc lock_table.cc participant.cc recovery.cc scheduler.cc
          writes.cc
  DEPS guccho_base guccho_slots)
