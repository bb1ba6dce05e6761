# Against servers of its own on loopback.
if(GUCCHO_WITH_GRPC)
  guccho_test(operator_kubernetes_api_test
    SOURCES client_test.cc config_test.cc lease_state_test.cc lease_test.cc reflector_test.cc store_test.cc
    DEPS guccho_kubernetes_api)
  # Run by tests/e2e/api, which has a real API server for it.
  guccho_executable(operator_kubernetes_live_test COLD
    SOURCES live_test.cc
    DEPS guccho_kubernetes_api GTest::gtest GTest::gtest_main)
  set_target_properties(operator_kubernetes_live_test PROPERTIES EXCLUDE_FROM_ALL ON)
endif()
