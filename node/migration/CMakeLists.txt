guccho_library(guccho_migration
  SOURCES core_request.cc migration.cc migration_run.cc move_record.cc open_slot.cc slot_move.cc slot_moves.cc
          slot_purge.cc target_flavor.cc
  DEPS guccho_base guccho_cluster guccho_commands guccho_config guccho_dataset guccho_files guccho_net guccho_rdb
       guccho_resp guccho_slots guccho_store)
guccho_compile_apart(slot_move.cc)
