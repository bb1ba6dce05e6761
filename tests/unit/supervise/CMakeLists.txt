guccho_test(supervise_test
  SOURCES directory_lock_test.cc files_test.cc identity_test.cc records_test.cc supervision_test.cc supervisor_test.cc
  DEPS guccho_supervise)
