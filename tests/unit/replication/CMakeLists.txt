guccho_test(replication_test
  SOURCES ack_waiters_test.cc read_pacer_test.cc stall_watch_test.cc
  DEPS guccho_replication guccho_builtin_types)
