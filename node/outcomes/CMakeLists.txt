guccho_library(guccho_outcomes
  SOURCES outcomes.cc record.cc
  DEPS guccho_base)
