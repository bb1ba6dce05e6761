# Guccho: a Redis-compatible in-memory cluster and its Kubernetes operator.
# One library per folder; the link line of a library is the dependency rule (see ARCHITECTURE.md).
cmake_minimum_required(VERSION 4.4)
file(STRINGS version.txt version LIMIT_COUNT 1)
project(guccho VERSION ${version} LANGUAGES CXX)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS version.txt)

# Sanitizer builds leave these out: instrumented gRPC reports third-party noise.
option(GUCCHO_WITH_GRPC "Build the targets that need gRPC, protobuf or prometheus-cpp" ON)
option(GUCCHO_BUILD_TESTS "Build the unit tests and the simulator" ON)
option(GUCCHO_WERROR "Treat warnings as errors; ./dev sets it on the systems that the project is tested on" OFF)
option(GUCCHO_FUZZ "Build the fuzzer, which needs clang" OFF)
set(GUCCHO_SANITIZE "" CACHE STRING "Value of -fsanitize=, empty for none")

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # the project has none, and the scan would turn off unity builds and ccache
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${CMAKE_BINARY_DIR}/bin)

list(APPEND CMAKE_MODULE_PATH ${CMAKE_SOURCE_DIR}/cmake)
include(GucchoCompiler)
include(GucchoTargets)

find_package(Threads REQUIRED)
find_package(fmt REQUIRED)
find_package(spdlog REQUIRED)
find_package(OpenSSL REQUIRED)
find_package(absl REQUIRED)
# Debian's Abseil, which gRPC includes too, includes <ciso646>. That header has a #warning since C++20.
set(GUCCHO_ABSEIL_OPTIONS -Wno-cpp)
target_compile_options(absl::config INTERFACE ${GUCCHO_ABSEIL_OPTIONS})

add_subdirectory(node)
add_subdirectory(proto)
# With a sanitizer, the target "all" has of the operator only what other tests link. The target operator_tests has the rest.
if(GUCCHO_SANITIZE)
  set(GUCCHO_OPERATOR_ON_REQUEST EXCLUDE_FROM_ALL)
endif()
add_subdirectory(operator ${GUCCHO_OPERATOR_ON_REQUEST})
if(GUCCHO_WITH_GRPC)
  include(GucchoPackage)
endif()
if(GUCCHO_BUILD_TESTS)
  enable_testing()
  find_package(GTest REQUIRED)
  find_package(Python3 3.14 REQUIRED COMPONENTS Interpreter)
  include(GoogleTest)
  include(GucchoTests)
  guccho_precompiled_headers(guccho_test_headers HEADERS ${GUCCHO_TEST_HEADERS} DEPS guccho_cold_flags GTest::gtest GTest::gmock)
  add_subdirectory(tests)
  guccho_write_test_list()
endif()
