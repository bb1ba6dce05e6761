guccho_test(operator_kubernetes_test
  SOURCES certificates_test.cc merge_test.cc observation_test.cc rendering_test.cc
  DEPS guccho_kubernetes_objects)
target_compile_definitions(operator_kubernetes_test PRIVATE GUCCHO_GOLDEN="${CMAKE_CURRENT_SOURCE_DIR}/golden")
if(GUCCHO_WITH_GRPC)
  guccho_test(operator_kubernetes_backend_test
    SOURCES backend_test.cc
    DEPS guccho_operator_kubernetes)
endif()
guccho_compile_apart(observation_test.cc)
