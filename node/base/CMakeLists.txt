guccho_library(guccho_base
  SOURCES arena.cc byte_kernels.cc clock.cc crc.cc encoding.cc glob.cc intake_mark.cc log.cc memory_limit.cc memory_reservation.cc
    pages.cc random.cc real.cc spelling.cc version.cc wakeup.cc words.cc
  DEPS fmt::fmt spdlog::spdlog)
find_library(UTF8PROC_LIBRARY utf8proc REQUIRED)
find_library(HIGHWAY_LIBRARY hwy REQUIRED)
target_link_libraries(guccho_base PRIVATE ${UTF8PROC_LIBRARY} ${HIGHWAY_LIBRARY})
guccho_compile_apart(byte_kernels.cc)  # Highway includes it once for each instruction set
# One file knows the release number, so a new number recompiles only that file.
string(REPLACE "." "," version_numbers ${PROJECT_VERSION})
set_source_files_properties(version.cc PROPERTIES
  COMPILE_DEFINITIONS "GUCCHO_VERSION=\"${PROJECT_VERSION}\";GUCCHO_VERSION_NUMBERS=${version_numbers}" SKIP_PRECOMPILE_HEADERS ON)
guccho_compile_apart(version.cc)
