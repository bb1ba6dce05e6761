guccho_test(outcomes_test
  SOURCES outcomes_test.cc record_test.cc
  DEPS guccho_outcomes)
