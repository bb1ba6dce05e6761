# Sanitizer builds have no gRPC: their node runs without the admin, metrics and health endpoints.
if(GUCCHO_WITH_GRPC)
  guccho_executable(guccho-node
    SOURCES daemon.cc main.cc patient_accept.cc services.cc
    DEPS guccho_runtime guccho_supervise guccho_admin guccho_prometheus)
  target_compile_definitions(guccho-node PRIVATE GUCCHO_WITH_SERVICES)
else()
  guccho_executable(guccho-node SOURCES daemon.cc main.cc DEPS guccho_runtime guccho_supervise)
endif()
