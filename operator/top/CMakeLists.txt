guccho_library(guccho_top COLD
  SOURCES overview.cc survey.cc
  DEPS guccho_base guccho_resp guccho_transfer_client)
