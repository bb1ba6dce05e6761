guccho_library(guccho_dataset
  SOURCES batch.cc databases.cc dealer.cc load.cc loader.cc pieces.cc room.cc save_at_once.cc snapshot.cc
          stream_applier.cc
  DEPS guccho_base guccho_commands guccho_discard guccho_files guccho_locks guccho_rdb guccho_resp guccho_slots
       guccho_store guccho_timelines)
