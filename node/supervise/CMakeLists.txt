guccho_library(guccho_supervise COLD
  SOURCES directory_lock.cc files.cc identity.cc lines.cc records.cc supervision.cc supervisor.cc
  DEPS guccho_base)
