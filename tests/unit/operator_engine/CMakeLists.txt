guccho_test(operator_engine_test
  SOURCES
    chaos_test.cc engine_test.cc leading_test.cc queue_test.cc reconcile_test.cc release_test.cc restart_test.cc
    rollout_test.cc scaling_test.cc
  DEPS guccho_operator_engine guccho_operator_fake)

# A seed of the chaos tests takes seconds under the sanitizers. The release build runs all of them.
if(GUCCHO_SANITIZE AND TEST operator_engine_test)
  set_tests_properties(operator_engine_test PROPERTIES ENVIRONMENT GUCCHO_CHAOS_SEEDS=3 LABELS shortened COST 100)
endif()
guccho_compile_apart(scaling_test.cc)
