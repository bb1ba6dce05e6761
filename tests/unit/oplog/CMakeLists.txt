guccho_test(oplog_test
  SOURCES replication_log_test.cc
  DEPS guccho_oplog)
