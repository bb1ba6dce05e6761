# Declares tests to CTest, and lists them in tests.tsv of the build folder. From that list, `./dev test FILTER` learns which
# targets a test needs before any of them is built. Its columns are the name, the label, the target and the GoogleTest sources.

# Bare `ctest` runs the tests with these labels, and the target "all" builds their programs. Other tests need `ctest -C deep`.
set(GUCCHO_QUICK_LABELS unit simulator python)

function(guccho_list_test name label target sources)
  list(JOIN sources " " sources)
  set_property(GLOBAL APPEND_STRING PROPERTY GUCCHO_TEST_LIST "${name}\t${label}\t${target}\t${sources}\n")
endfunction()

function(guccho_write_test_list)
  get_property(rows GLOBAL PROPERTY GUCCHO_TEST_LIST)
  file(WRITE ${CMAKE_BINARY_DIR}/tests.tsv "${rows}")
endfunction()

# guccho_test(NAME SOURCES a_test.cc ... [DEPS lib ...] [PROPERTIES name value ...]): a GoogleTest binary. Each case is a ctest
# entry, NAME.Suite.Case, with those properties. Cases run side by side, each in a process of its own.
function(guccho_test name)
  cmake_parse_arguments(ARG "" "" "SOURCES;DEPS;PROPERTIES" ${ARGN})
  add_executable(${name} ${ARG_SOURCES})
  target_link_libraries(${name} PRIVATE guccho_cold_flags ${ARG_DEPS} GTest::gtest GTest::gmock GTest::gtest_main)
  guccho_precompile(${name} guccho_test_headers)
  if(GUCCHO_SANITIZE MATCHES address)
    # This check of the test's own variables would take a sixth of the compiler's time.
    target_compile_options(${name} PRIVATE -fno-sanitize-address-use-after-scope)
  endif()
  guccho_limit_pointer_checks(${name})
  guccho_compile_apart(${GUCCHO_EDITED_PATHS})
  target_compile_options(${name} PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-stringop-overflow>)  # see guccho_precompile
  gtest_discover_tests(${name} TEST_PREFIX ${name}. DISCOVERY_MODE PRE_TEST DISCOVERY_TIMEOUT 60 NO_PRETTY_TYPES NO_PRETTY_VALUES
    PROPERTIES LABELS unit ${ARG_PROPERTIES})
  file(RELATIVE_PATH folder ${CMAKE_SOURCE_DIR} ${CMAKE_CURRENT_SOURCE_DIR})
  list(TRANSFORM ARG_SOURCES PREPEND ${folder}/)
  guccho_list_test(${name} unit ${name} "${ARG_SOURCES}")
endfunction()

# guccho_run(NAME LABEL [NEEDS target] COMMAND program argument...): a test that is one command. If the program is a target,
# the test needs that target. A command with `--jobs 2` reserves two processors.
function(guccho_run name label)
  cmake_parse_arguments(ARG "" "NEEDS" "COMMAND" ${ARGN})
  list(GET ARG_COMMAND 0 program)
  if(TARGET ${program} AND NOT program MATCHES "::")
    set(ARG_NEEDS ${program})
  endif()
  if(NOT label IN_LIST GUCCHO_QUICK_LABELS)
    set(configurations CONFIGURATIONS deep)
  endif()
  add_test(NAME ${name} COMMAND ${ARG_COMMAND} ${configurations})
  set_tests_properties(${name} PROPERTIES LABELS ${label} TIMEOUT 900)
  if(ARG_COMMAND MATCHES "--jobs;2")
    set_tests_properties(${name} PROPERTIES PROCESSORS 2)
  endif()
  guccho_list_test(${name} ${label} "${ARG_NEEDS}" "")
endfunction()

# guccho_needs_servers(TEST...): CTest first fetches redis-server and the other programs that these tests start.
function(guccho_needs_servers)
  set_tests_properties(${ARGN} PROPERTIES FIXTURES_REQUIRED servers)
endfunction()
