guccho_library(guccho_admin_orders COLD SOURCES orders.cc DEPS guccho_base guccho_slots guccho_cluster)
if(GUCCHO_WITH_GRPC)
  guccho_library(guccho_admin COLD
    SOURCES migrate.cc peer_groups.cc server.cc service.cc term_file.cc translate.cc
    DEPS guccho_base guccho_slots guccho_cluster guccho_files guccho_metrics guccho_timelines guccho_admin_orders guccho_admin_proto)
endif()
