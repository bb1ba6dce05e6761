guccho_library(guccho_base
  SOURCES crc.cc encoding.cc glob.cc log.cc pages.cc random.cc real.cc spelling.cc words.cc
  DEPS fmt::fmt spdlog::spdlog)
