if(GUCCHO_WITH_GRPC)
  guccho_test(operator_app_test
    SOURCES metrics_test.cc options_test.cc state_path_test.cc table_test.cc terminal_test.cc top_test.cc
    DEPS guccho_operator_in_cluster guccho_top guccho_builtin_types)
endif()
