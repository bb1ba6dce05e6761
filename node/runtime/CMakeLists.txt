guccho_library(guccho_runtime
  SOURCES absence.cc acceptor.cc ack_waiters.cc apply.cc blocked_clients.cc blocking.cc clients.cc clock.cc cluster_config.cc
          connection.cc control.cc control_link.cc control_wait.cc core_request.cc data_dir.cc defragment.cc diagnostics.cc dialect.cc dialogue.cc dispatch.cc
          eviction.cc exclusive.cc exec_job.cc exec_requests.cc full_sync.cc hand_over.cc host.cc huge_pages.cc invalidate.cc
          listener.cc load.cc measure.cc migration.cc migration_run.cc move_record.cc net.cc node.cc open_slot.cc peer_client.cc poller.cc ports.cc
          prefetch.cc primary_link.cc proxy_exec.cc psync_reply.cc publish.cc pubsub.cc replica_feed.cc replication.cc
          replication_log.cc reply_order.cc resolver.cc router.cc router_blocking.cc router_reply.cc router_upstream.cc
          script.cc script_busy.cc shutdown.cc single_job.cc slot_move.cc slot_moves.cc slot_purge.cc spool.cc state_file.cc stream.cc
          stream_applier.cc sync_pieces.cc tls.cc
          tracking.cc transaction.cc transfer.cc users.cc watch_table.cc worker.cc
  DEPS guccho_base guccho_bus guccho_cluster guccho_commands guccho_config guccho_machine guccho_metrics guccho_rdb guccho_resp
       guccho_routing guccho_slots guccho_store OpenSSL::SSL Threads::Threads guccho_acl guccho_scripting)
guccho_compile_apart(clients.cc listener.cc router_blocking.cc router_upstream.cc script.cc slot_move.cc slot_moves.cc
                     worker.cc)
