# Sanitizer builds have no gRPC: their node runs without the admin, metrics and health endpoints.
if(GUCCHO_WITH_GRPC)
  guccho_program_objects(guccho_node_main COLD
    SOURCES daemon.cc hash_seed.cc main.cc patient_accept.cc services.cc
    DEPS guccho_runtime guccho_supervise guccho_admin guccho_prometheus)
  target_compile_definitions(guccho_node_main PRIVATE GUCCHO_WITH_SERVICES)
else()
  guccho_program_objects(guccho_node_main SOURCES daemon.cc hash_seed.cc main.cc DEPS guccho_runtime guccho_supervise)
endif()
guccho_program_objects(guccho_node_allocation SOURCES allocation.cc DEPS guccho_base)
get_property(hot GLOBAL PROPERTY GUCCHO_HOT_LIBRARIES)
list(REVERSE hot)
guccho_program(guccho-node guccho_node_main guccho_builtin_types ${hot})
target_link_libraries(guccho-node PRIVATE guccho_node_allocation)
