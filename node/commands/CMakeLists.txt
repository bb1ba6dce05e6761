guccho_library(guccho_commands
  SOURCES context.cc dialects.cc help.cc intake.cc keys.cc meter.cc numbers.cc part.cc permission.cc random_choice.cc ranges.cc
          replicated.cc room.cc secrets.cc slot_notes.cc table.cc times.cc cluster/cluster.cc
          cluster/cluster_moves.cc cluster/cluster_records.cc cluster/cluster_router.cc cluster/cluster_set_aside.cc cluster/cluster_slots.cc
          cluster/cluster_transactions.cc
          cluster/cluster_transfer.cc cluster/cluster_views.cc cluster/slot_stats.cc connection/client.cc
          connection/client_filter.cc connection/client_tracking.cc connection/connection.cc
          connection/connection_records.cc connection/pubsub.cc connection/pubsub_records.cc connection/transaction.cc
          connection/sentinel.cc connection/sentinel_map.cc connection/sentinel_port.cc
          connection/transaction_records.cc keys/all_keys.cc keys/databases.cc keys/databases_records.cc keys/dump.cc
          keys/expire.cc keys/generic.cc keys/generic_records.cc keys/migrate.cc keys/migrate_records.cc
          keys/scan.cc scripts/function.cc scripts/scripting.cc scripts/scripting_records.cc
          server/acl.cc server/acl_records.cc server/arguments.cc server/command_log.cc server/debug.cc
          server/introspection.cc server/introspection_records.cc server/latency.cc server/memory.cc
          server/memory_records.cc server/persistence.cc server/persistence_records.cc server/server.cc
          server/server_records.cc server/hot_keys.cc server/hot_keys_records.cc server/hot_keys_start.cc
          gather.cc search/search_records.cc search/shard.cc
  DEPS guccho_base guccho_slots guccho_resp guccho_store guccho_config guccho_cluster guccho_routing guccho_acl
       guccho_hotkeys guccho_rdb guccho_scripting guccho_search)
