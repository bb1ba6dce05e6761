guccho_library(guccho_oplog
  SOURCES replication_log.cc
  DEPS guccho_base guccho_config)
