guccho_library(guccho_commands
  SOURCES acl.cc arguments.cc ../types/string/commands/bitfield.cc ../types/string/commands/bitmap.cc client.cc client_tracking.cc cluster.cc cluster_slots.cc
          cluster_moves.cc cluster_transfer.cc intake.cc
          cluster_views.cc cluster_router.cc connection.cc context.cc databases.cc debug.cc dump.cc
          expire.cc function.cc generic.cc ../types/zset/commands/geo.cc
          ../types/zset/commands/geo_arguments.cc ../types/zset/commands/geo_search.cc ../types/zset/commands/geohash.cc ../types/hash/commands/hash.cc ../types/hash/commands/hash_expire.cc ../types/hash/commands/hash_fields.cc
          ../types/hash/commands/hash_getex.cc ../types/hash/commands/hash_random.cc help.cc ../types/string/commands/hyperloglog.cc introspection.cc
          keys.cc latency.cc ../types/string/commands/lcs.cc ../types/list/commands/list.cc ../types/list/commands/list_ends.cc ../types/list/commands/list_move.cc ../types/list/commands/list_pop.cc memory.cc migrate.cc numbers.cc part.cc
          permission.cc
          client_filter.cc persistence.cc replicated.cc restored_size.cc room.cc scope.cc ../types/stream/commands/stream_references.cc ../types/string/commands/string_condition.cc
          pubsub.cc random_choice.cc ranges.cc scan.cc scripting.cc secrets.cc server.cc ../types/set/commands/set.cc ../types/set/commands/set_combine.cc ../types/set/commands/set_random.cc
          slot_stats.cc command_log.cc ../types/list/commands/sort.cc spanning.cc ../types/stream/commands/stream.cc ../types/stream/commands/stream_arguments.cc ../types/stream/commands/stream_claim.cc ../types/stream/commands/stream_group.cc ../types/stream/commands/stream_info.cc
          ../types/stream/commands/stream_read.cc ../types/string/commands/string.cc ../types/string/commands/string_number.cc table.cc times.cc transaction.cc ../types/zset/commands/zset.cc ../types/zset/commands/zset_bounds.cc
          ../types/zset/commands/zset_combine.cc ../types/zset/commands/zset_pop.cc ../types/zset/commands/zset_random.cc ../types/zset/commands/zset_range.cc ../types/zset/commands/zset_support.cc records/acl.cc ../types/string/commands/bitmap_records.cc
          records/cluster.cc records/connection.cc records/generic.cc ../types/zset/commands/geo_records.cc ../types/hash/commands/hash_records.cc
          ../types/string/commands/hyperloglog_records.cc records/introspection.cc ../types/list/commands/list_records.cc records/memory.cc
          records/migrate.cc records/persistence.cc records/pubsub.cc
          records/scripting.cc records/server.cc ../types/set/commands/set_records.cc ../types/list/commands/sort_records.cc ../types/zset/commands/sorted_set_records.cc ../types/stream/commands/stream_records.cc
          ../types/string/commands/string_records.cc records/transaction.cc all_keys.cc slot_notes.cc
  DEPS guccho_base guccho_slots guccho_resp guccho_store guccho_config guccho_cluster guccho_routing guccho_acl
       guccho_rdb guccho_scripting)
file(GLOB records records/*.cc */*_records.cc ../types/*/commands/*_records.cc)
guccho_compile_apart(${records})
guccho_compile_apart(introspection.cc latency.cc ../types/set/commands/set_combine.cc ../types/stream/commands/stream_claim.cc ../types/stream/commands/stream_read.cc ../types/string/commands/string.cc ../types/zset/commands/zset_combine.cc
                     ../types/zset/commands/zset_pop.cc ../types/zset/commands/zset_support.cc)
