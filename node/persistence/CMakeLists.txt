guccho_library(guccho_persistence
  SOURCES aof_files.cc aof_reader.cc aof_thread.cc aof_writer.cc background_sync.cc known_dumps.cc manifest.cc mark.cc persistence.cc
          kept_boot.cc rdb_file.cc restore.cc saver.cc saver_files.cc last_copies.cc set_aside.cc
          aof_checksum.cc set_aside_limits.cc tail_keys.cc tail_reader.cc tail_record.cc
  DEPS guccho_base guccho_config guccho_dataset guccho_discard guccho_files guccho_metrics guccho_oplog guccho_rdb
       guccho_resp guccho_slots guccho_timelines)
