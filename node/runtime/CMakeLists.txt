guccho_library(guccho_runtime
  SOURCES data.cc diagnostics.cc exclusive.cc exec_requests.cc host.cc huge_pages.cc listener.cc measure.cc node.cc
          ports.cc shutdown.cc single_job.cc users.cc control/cluster_config.cc control/control.cc
          control/control_link.cc control/control_wait.cc router/router.cc router/router_blocking.cc
          router/router_reply.cc router/router_upstream.cc worker/absence.cc worker/aof_wait.cc worker/apply.cc
          worker/blocked_clients.cc worker/blocking.cc worker/clients.cc worker/connection.cc worker/defragment.cc
          worker/dispatch.cc worker/eviction.cc worker/exec_job.cc worker/invalidate.cc worker/parcels.cc
          worker/proxy_exec.cc worker/publish.cc worker/pubsub.cc worker/read_ahead.cc worker/reply_order.cc
          worker/script.cc worker/script_busy.cc worker/tracking.cc worker/transaction.cc worker/watch_table.cc
          worker/worker.cc
  DEPS guccho_acl guccho_base guccho_bus guccho_cluster guccho_commands guccho_config guccho_dataset guccho_files
       guccho_machine guccho_metrics guccho_migration guccho_net guccho_oplog guccho_persistence guccho_rdb
       guccho_replication guccho_resp guccho_routing guccho_scripting guccho_slots guccho_store)
guccho_compile_apart(listener.cc router/router_blocking.cc router/router_upstream.cc worker/script.cc)
