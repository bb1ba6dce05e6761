guccho_test(operator_kubernetes_test
  SOURCES certificates_test.cc merge_test.cc observation_test.cc rendering_test.cc resizing_test.cc shapes_test.cc
  DEPS guccho_kubernetes_objects guccho_operator_plan)
target_compile_definitions(operator_kubernetes_test PRIVATE GUCCHO_GOLDEN="${CMAKE_CURRENT_SOURCE_DIR}/golden"
  GUCCHO_EVERY_FIELD="${CMAKE_CURRENT_SOURCE_DIR}/../operator_model/every-field.yaml")
guccho_test(operator_kubernetes_jobs_test
  SOURCES archive_rules_test.cc backup_rules_test.cc jobs_test.cc
  DEPS guccho_kubernetes_objects)
if(GUCCHO_WITH_GRPC)
  guccho_test(operator_kubernetes_backend_test
    SOURCES access_test.cc backend_test.cc claims_test.cc home_test.cc refusals_test.cc secrets_test.cc sets_test.cc
      successors_test.cc
    DEPS guccho_operator_kubernetes)
  guccho_test(operator_kubernetes_copies_test
    SOURCES copies_test.cc
    DEPS guccho_operator_kubernetes)
endif()
