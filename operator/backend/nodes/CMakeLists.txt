if(NOT GUCCHO_WITH_GRPC)
  return()
endif()
guccho_library(guccho_operator_nodes COLD
  SOURCES grpc_node_admin.cc translate.cc view_exchange.cc
  DEPS guccho_operator_backend guccho_admin_proto)
