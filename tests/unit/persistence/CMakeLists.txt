guccho_test(persistence_test
  SOURCES power_cut_test.cc recorded_disk.cc schedule_test.cc set_aside_limits_test.cc tail_test.cc
  DEPS guccho_persistence guccho_builtin_types)
