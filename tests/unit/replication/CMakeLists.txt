guccho_test(replication_test
  SOURCES ack_waiters_test.cc
  DEPS guccho_replication guccho_builtin_types)
