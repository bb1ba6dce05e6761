# Programs that the Python tests need.
if(GUCCHO_WITH_GRPC)
  guccho_executable(node_admin SOURCES tools/node_admin.cc DEPS guccho_admin_proto)
  guccho_executable(metrics_table SOURCES tools/metrics_table.cc DEPS guccho_metrics)
endif()
