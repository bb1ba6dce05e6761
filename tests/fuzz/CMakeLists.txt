# The targets, replayed by every build; with GUCCHO_FUZZ (preset fuzz, clang) the fuzzer itself.
guccho_library(guccho_fuzz_targets COLD
  SOURCES acl.cc aof.cc backups.cc bus.cc files.cc filters.cc hyperloglog.cc json.cc lua.cc rdb.cc resp.cc search.cc
          series.cc sketches.cc target.cc
  DEPS guccho_acl guccho_bus guccho_cluster guccho_config guccho_persistence guccho_rdb guccho_resp guccho_scripting guccho_store
       guccho_search guccho_transfer_backups)
target_compile_options(guccho_fuzz_targets PRIVATE $<$<CXX_COMPILER_ID:GNU>:-Wno-stringop-overflow>)  # see guccho_precompile

guccho_test(fuzz_replay_test SOURCES replay_test.cc DEPS guccho_fuzz_targets guccho_builtin_types)
target_compile_definitions(fuzz_replay_test PRIVATE GUCCHO_FUZZ_CORPUS="${CMAKE_CURRENT_SOURCE_DIR}/corpus")

if(GUCCHO_FUZZ)
  guccho_executable(guccho_fuzz SOURCES libfuzzer.cc DEPS guccho_fuzz_targets guccho_builtin_types)
  target_link_options(guccho_fuzz PRIVATE -fsanitize=fuzzer)
endif()
