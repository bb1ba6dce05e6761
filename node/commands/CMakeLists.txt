guccho_library(guccho_commands
  SOURCES server/acl.cc server/arguments.cc ../types/string/commands/bitfield.cc ../types/string/commands/bitmap.cc connection/client.cc connection/client_tracking.cc cluster/cluster.cc cluster/cluster_slots.cc
          cluster/cluster_moves.cc cluster/cluster_transfer.cc intake.cc
          cluster/cluster_views.cc cluster/cluster_router.cc connection/connection.cc context.cc keys/databases.cc server/debug.cc keys/dump.cc
          keys/expire.cc scripts/function.cc keys/generic.cc ../types/zset/commands/geo.cc
          ../types/zset/commands/geo_arguments.cc ../types/zset/commands/geo_search.cc ../types/zset/commands/geohash.cc ../types/hash/commands/hash.cc ../types/hash/commands/hash_expire.cc ../types/hash/commands/hash_fields.cc
          ../types/hash/commands/hash_getex.cc ../types/hash/commands/hash_random.cc help.cc ../types/string/commands/hyperloglog.cc server/introspection.cc
          keys.cc server/latency.cc ../types/string/commands/lcs.cc ../types/list/commands/list.cc ../types/list/commands/list_ends.cc ../types/list/commands/list_move.cc ../types/list/commands/list_pop.cc server/memory.cc keys/migrate.cc numbers.cc part.cc
          permission.cc
          connection/client_filter.cc server/persistence.cc replicated.cc keys/restored_size.cc room.cc scope.cc ../types/stream/commands/stream_references.cc ../types/string/commands/string_condition.cc
          connection/pubsub.cc random_choice.cc ranges.cc keys/scan.cc scripts/scripting.cc secrets.cc server/server.cc ../types/set/commands/set.cc ../types/set/commands/set_combine.cc ../types/set/commands/set_random.cc
          cluster/slot_stats.cc server/command_log.cc ../types/list/commands/sort.cc spanning.cc ../types/stream/commands/stream.cc ../types/stream/commands/stream_arguments.cc ../types/stream/commands/stream_claim.cc ../types/stream/commands/stream_group.cc ../types/stream/commands/stream_info.cc
          ../types/stream/commands/stream_read.cc ../types/string/commands/string.cc ../types/string/commands/string_number.cc table.cc times.cc connection/transaction.cc ../types/zset/commands/zset.cc ../types/zset/commands/zset_bounds.cc
          ../types/zset/commands/zset_combine.cc ../types/zset/commands/zset_pop.cc ../types/zset/commands/zset_random.cc ../types/zset/commands/zset_range.cc ../types/zset/commands/zset_support.cc server/acl_records.cc ../types/string/commands/bitmap_records.cc
          cluster/cluster_records.cc connection/connection_records.cc keys/generic_records.cc ../types/zset/commands/geo_records.cc ../types/hash/commands/hash_records.cc
          ../types/string/commands/hyperloglog_records.cc server/introspection_records.cc ../types/list/commands/list_records.cc server/memory_records.cc
          keys/migrate_records.cc server/persistence_records.cc connection/pubsub_records.cc
          scripts/scripting_records.cc server/server_records.cc ../types/set/commands/set_records.cc ../types/list/commands/sort_records.cc ../types/zset/commands/sorted_set_records.cc ../types/stream/commands/stream_records.cc
          ../types/string/commands/string_records.cc connection/transaction_records.cc keys/all_keys.cc slot_notes.cc
  DEPS guccho_base guccho_slots guccho_resp guccho_store guccho_config guccho_cluster guccho_routing guccho_acl
       guccho_rdb guccho_scripting)
file(GLOB records records/*.cc */*_records.cc ../types/*/commands/*_records.cc)
guccho_compile_apart(${records})
guccho_compile_apart(server/introspection.cc server/latency.cc ../types/set/commands/set_combine.cc ../types/stream/commands/stream_claim.cc ../types/stream/commands/stream_read.cc ../types/string/commands/string.cc ../types/zset/commands/zset_combine.cc
                     ../types/zset/commands/zset_pop.cc ../types/zset/commands/zset_support.cc)
