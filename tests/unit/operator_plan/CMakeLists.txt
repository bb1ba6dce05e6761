guccho_test(operator_plan_test
  SOURCES formation_test.cc moves_test.cc repair_test.cc rollout_test.cc scaling_test.cc spread_test.cc status_test.cc
  DEPS guccho_operator_plan)
guccho_compile_apart(scaling_test.cc status_test.cc)
