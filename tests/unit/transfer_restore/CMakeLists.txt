if(TARGET guccho_transfer_restore)
  guccho_test(transfer_restore_test SOURCES decisions_test.cc files_test.cc plumbing_test.cc reading_test.cc
    DEPS guccho_transfer_restore guccho_builtin_types)
endif()
