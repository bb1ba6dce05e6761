# Benchmarks: they print, they do not assert, and they are not part of the test run.
guccho_executable(store_bench SOURCES store_bench.cc DEPS guccho_store guccho_builtin_types)
if(GUCCHO_SANITIZE)
  set_target_properties(store_bench PROPERTIES EXCLUDE_FROM_ALL ON)
endif()
# search.py compiles this itself, for the CPU at hand. The target gives the lint its command line.
guccho_executable(search_baseline SOURCES search_baseline.cc)
set_target_properties(search_baseline PROPERTIES EXCLUDE_FROM_ALL ON)
