guccho_test(files_test
  SOURCES data_dir_test.cc directory_sync_test.cc spool_test.cc
  DEPS guccho_files guccho_supervise)
