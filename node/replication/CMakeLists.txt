guccho_library(guccho_replication
  SOURCES ack_waiters.cc archive_news.cc dialect.cc feeder.cc follower.cc full_sync.cc member_gate.cc log_room.cc primary_link.cc
          primary_link_stream.cc primary_link_sync.cc primary_orders.cc
          replica_feed.cc replication.cc replication_ids.cc report.cc transfer.cc waits.cc
  DEPS guccho_base guccho_cluster guccho_commands guccho_config guccho_dataset guccho_discard guccho_files guccho_metrics
       guccho_net guccho_oplog guccho_outcomes guccho_locks guccho_rdb guccho_resp guccho_store guccho_timelines)
