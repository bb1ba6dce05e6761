find_package(ZLIB REQUIRED)
guccho_library(guccho_transfer_restore
  SOURCES aof_commands.cc contents.cc data_file.cc decisions.cc files.cc held_store.cc key_hashes.cc origin.cc restore.cc
          expiries.cc log_survey.cc log_trial.cc point_in_time.cc scratch_node.cc shard_logs.cc source.cc state_choice.cc
  DEPS guccho_transfer_backups guccho_transfer_merge guccho_machine guccho_persistence guccho_scripting ZLIB::ZLIB)
