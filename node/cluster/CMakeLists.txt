# Each folder holds one protocol.
file(GLOB protocols CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} */*.cc)
guccho_library(guccho_cluster
  SOURCES claim_text.cc generation.cc member.cc member_wait.cc move_protocol.cc nodes_conf.cc own_file.cc saved_addresses.cc peer_version.cc
          view.cc ${protocols}
  DEPS guccho_base guccho_bus guccho_discard guccho_slots guccho_timelines)
