# Backups, restores and imports. Only the guccho command links them.
find_package(nlohmann_json REQUIRED)
find_package(OpenSSL REQUIRED)
add_subdirectory(client)
add_subdirectory(store)
guccho_library(guccho_transfer
  SOURCES attempt.cc progress.cc shard.cc
          keys/distinct_sample.cc keys/dump.cc keys/index_counter.cc keys/key_sink.cc keys/series_links.cc keys/sync.cc
          keys/footprint.cc keys/index_footprint.cc keys/modules.cc keys/split_rule.cc target/rights.cc target/room.cc
          target/feed.cc target/key_writer.cc target/target.cc
          import/compare.cc import/copy.cc import/digests.cc import/follower.cc import/import.cc import/inflow.cc
          import/replay.cc import/takeover.cc
          import/admission.cc import/batch.cc import/checkpoint.cc import/followers.cc import/refill.cc import/rewind.cc
          import/fetched_keys.cc import/foreign_indexes.cc import/index_info.cc keys/log_origin.cc
          import/source_catalogs.cc import/source_checks.cc import/stream_cursor.cc target/claim_rules.cc
  DEPS guccho_transfer_client guccho_transfer_store guccho_commands guccho_rdb guccho_types guccho_search
       guccho_indexer)
# This part passes whole blocks of a snapshot on, so it runs no code for each key.
guccho_library(guccho_transfer_backups COLD
  SOURCES backups/backup.cc backups/catalog.cc backups/chain.cc backups/chain_tips.cc backups/checkpoint_search.cc
          backups/choice.cc backups/coverage.cc backups/cut.cc backups/lineage.cc backups/log_place.cc backups/manifest.cc
          backups/prune.cc backups/retention.cc backups/rollback.cc backups/segment.cc
  DEPS guccho_transfer nlohmann_json::nlohmann_json)
add_subdirectory(archive)
add_subdirectory(merge)
add_subdirectory(recover)
add_subdirectory(restore)
