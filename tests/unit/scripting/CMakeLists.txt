guccho_test(scripting_test
  SOURCES evaluator_test.cc extremes_test.cc function_engine_test.cc libraries_test.cc memory_test.cc shebang_test.cc
          values_test.cc
  DEPS guccho_scripting guccho_resp)
