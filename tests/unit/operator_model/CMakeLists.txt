guccho_test(operator_model_test
  SOURCES refused_field_test.cc admission_test.cc cron_test.cc parse_test.cc persistence_test.cc render_test.cc round_trip_test.cc schema_test.cc yaml_test.cc
  DEPS guccho_operator_model)
target_compile_definitions(operator_model_test PRIVATE GUCCHO_SOURCE_DIR="${CMAKE_SOURCE_DIR}")
