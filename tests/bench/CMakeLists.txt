# Benchmarks: they print, they do not assert, and they are not part of the test run.
guccho_executable(store_bench SOURCES store_bench.cc DEPS guccho_store guccho_builtin_types)
