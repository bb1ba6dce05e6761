guccho_library(guccho_transfer_client
  SOURCES connection.cc server.cc topology.cc
  DEPS guccho_base guccho_resp guccho_slots fmt::fmt OpenSSL::SSL)
