find_package(CURL REQUIRED)
guccho_library(guccho_transfer_client
  SOURCES cluster.cc connection.cc kinship.cc server.cc topology.cc
  DEPS guccho_base guccho_net guccho_resp guccho_slots fmt::fmt CURL::libcurl)
