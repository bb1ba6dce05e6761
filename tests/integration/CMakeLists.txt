# Programs that the Python tests need.
if(GUCCHO_WITH_GRPC)
  guccho_executable(node_admin SOURCES tools/node_admin.cc DEPS guccho_admin_proto)
  guccho_executable(metrics_table SOURCES tools/metrics_table.cc DEPS guccho_metrics)
  guccho_executable(scope_table SOURCES tools/scope_table.cc DEPS guccho_commands)
  add_library(disk_faults MODULE tools/disk_faults.cc)
  target_link_libraries(disk_faults PRIVATE guccho_flags)
  set_target_properties(disk_faults PROPERTIES LIBRARY_OUTPUT_DIRECTORY ${CMAKE_RUNTIME_OUTPUT_DIRECTORY})
endif()
