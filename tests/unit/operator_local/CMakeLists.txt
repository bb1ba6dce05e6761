guccho_executable(stand_in_node COLD SOURCES stand_in_node.cc DEPS guccho_supervise)
guccho_test(operator_local_test
  SOURCES
    admission_test.cc local_backend_test.cc local_contract_test.cc local_store_test.cc node_config_test.cc
    place_test.cc ports_test.cc state_dir_test.cc
  DEPS guccho_operator_local
  PROPERTIES RESOURCE_LOCK fixed_ports)
target_compile_definitions(operator_local_test PRIVATE STAND_IN_NODE="$<TARGET_FILE:stand_in_node>")
add_dependencies(operator_local_test stand_in_node)
