guccho_library(guccho_runtime
  SOURCES data.cc diagnostics.cc exclusive.cc exec_requests.cc host.cc huge_pages.cc keyspaces.cc listener.cc measure.cc
          node.cc ports.cc shutdown.cc single_job.cc users.cc control/cluster_config.cc control/control.cc
          control/control_link.cc control/control_wait.cc router/client.cc router/job.cc router/lanes.cc
          router/message.cc router/on_channels.cc router/on_keys.cc router/on_nodes.cc router/on_scan.cc
          router/on_scripts.cc router/on_shards.cc router/on_transactions.cc router/relay.cc router/remote_tracking.cc
          router/replica_reads.cc router/route.cc router/router.cc router/router_reply.cc router/router_upstream.cc
          router/upstreams.cc worker/absence.cc worker/aof_wait.cc worker/apply.cc worker/blocked_clients.cc
          worker/blocking.cc worker/clients.cc worker/connection.cc worker/defragment.cc worker/dispatch.cc
          worker/eviction.cc worker/exec_job.cc worker/execute.cc worker/invalidate.cc worker/locate.cc
          worker/log_batch.cc worker/parcels.cc worker/proxy_exec.cc worker/publish.cc worker/pubsub.cc
          worker/read_ahead.cc worker/reply_order.cc worker/script.cc worker/script_busy.cc worker/section.cc
          worker/target.cc worker/tracking.cc worker/transaction.cc worker/watch_table.cc worker/worker.cc
  DEPS guccho_acl guccho_base guccho_bus guccho_cluster guccho_commands guccho_config guccho_dataset guccho_files
       guccho_machine guccho_metrics guccho_migration guccho_net guccho_oplog guccho_persistence guccho_rdb
       guccho_replication guccho_resp guccho_routing guccho_scripting guccho_slots guccho_store)
guccho_compile_apart(listener.cc router/router_upstream.cc worker/script.cc)
