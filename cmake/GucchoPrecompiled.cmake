# Precompiled headers. Parsing the libraries' headers takes three quarters of the time of an ordinary file, so they are parsed
# once for each level of optimization: a precompiled header fits only its own level. The dev preset has none, so
# there a file that includes less than it uses does not compile.
set(GUCCHO_HOT_HEADERS
  <algorithm> <array> <atomic> <bit> <charconv> <chrono> <cmath> <compare> <concepts> <condition_variable> <cstddef> <cstdint>
  <cstring> <deque> <expected> <functional> <initializer_list> <limits> <map> <memory> <mutex> <optional> <ranges> <set> <span>
  <string> <string_view> <thread> <tuple> <type_traits> <unordered_map> <unordered_set> <utility> <variant> <vector>
  <filesystem> <future> <list> <memory_resource> <numeric> <sstream> <fmt/format.h>)
set(GUCCHO_COLD_HEADERS ${GUCCHO_HOT_HEADERS} <nlohmann/json.hpp>)
# nlohmann/json would cost each test most of a second, also one that does not use it.
set(GUCCHO_TEST_HEADERS ${GUCCHO_HOT_HEADERS} <gtest/gtest.h> <gmock/gmock.h>)

if(NOT GUCCHO_SANITIZE AND NOT CMAKE_BUILD_TYPE STREQUAL "RelWithDebInfo")
  function(guccho_precompiled_headers)
  endfunction()
  function(guccho_precompile)
  endfunction()
  return()
endif()

# guccho_precompiled_headers(NAME HEADERS <a> ... DEPS flags lib ...)
function(guccho_precompiled_headers name)
  cmake_parse_arguments(ARG "" "" "HEADERS;DEPS" ${ARGN})
  file(CONFIGURE OUTPUT ${CMAKE_BINARY_DIR}/empty.cc CONTENT "")  # touched only when it is new
  add_library(${name} OBJECT EXCLUDE_FROM_ALL ${CMAKE_BINARY_DIR}/empty.cc)
  target_link_libraries(${name} PRIVATE ${ARG_DEPS} fmt::fmt)
  target_precompile_headers(${name} PRIVATE ${ARG_HEADERS})
endfunction()

function(guccho_precompile name headers)
  # g++ can forget that precompiled headers are the system's, and then warns of their code.
  target_compile_options(${name} PRIVATE -Winvalid-pch "$<$<CXX_COMPILER_ID:GNU>:-Wno-array-bounds;-Wno-stringop-overflow>")
  # It also takes the frame of each std::generator for a mismatched delete. ASan finds real ones.
  target_compile_options(${name} PRIVATE "$<$<CXX_COMPILER_ID:GNU>:-Wno-mismatched-new-delete>")
  target_link_libraries(${name} PRIVATE fmt::fmt)  # for the macros that the header was compiled with
  target_precompile_headers(${name} REUSE_FROM ${headers})
endfunction()

guccho_precompiled_headers(guccho_hot_headers HEADERS ${GUCCHO_HOT_HEADERS} DEPS guccho_flags)
guccho_precompiled_headers(guccho_cold_headers HEADERS ${GUCCHO_COLD_HEADERS} DEPS guccho_cold_flags)
