guccho_library(guccho_oplog
  SOURCES log_history.cc replication_log.cc
  DEPS guccho_base guccho_config guccho_timelines)
