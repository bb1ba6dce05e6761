guccho_library(guccho_base
  SOURCES clock.cc crc.cc encoding.cc glob.cc log.cc pages.cc random.cc real.cc spelling.cc wakeup.cc words.cc
  DEPS fmt::fmt spdlog::spdlog)
