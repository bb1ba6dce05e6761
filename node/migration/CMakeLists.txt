guccho_library(guccho_migration
  SOURCES core_request.cc migration.cc migration_run.cc move_log.cc move_record.cc old_switch.cc open_slot.cc outflow.cc
          peer_link.cc requests.cc shard_copies.cc slot_import.cc slot_move.cc slot_moves.cc slot_purge.cc slot_sender.cc
          target_flavor.cc
  DEPS guccho_base guccho_cluster guccho_commands guccho_search guccho_config guccho_dataset guccho_discard guccho_files
       guccho_net guccho_rdb guccho_resp guccho_slots guccho_store guccho_types)
