guccho_library(guccho_transfer_merge
  SOURCES field_shift.cc key_pipelines.cc live_values.cc merge.cc payloads.cc
  DEPS guccho_transfer)
