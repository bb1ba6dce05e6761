guccho_library(guccho_runtime
  SOURCES worker/connection/callers.cc worker/connection/client_limits.cc worker/connection/client_socket.cc
          worker/connection/connection.cc worker/connection/connection_end.cc worker/connection/connection_memory.cc
          worker/connection/memory_gate.cc worker/connection/output_gate.cc worker/connection/read_ahead.cc
          worker/connection/direct_read.cc worker/connection/marked_requests.cc
          worker/connection/reply_order.cc worker/connection/request_reader.cc worker/connection/request_room.cc
          worker/connection/rights.cc worker/connection/waiting_clients.cc worker/dispatch/admission.cc
          worker/dispatch/clients.cc worker/dispatch/dispatch.cc worker/dispatch/transaction.cc
          worker/execution/blocking.cc worker/execution/effects.cc worker/execution/eviction.cc
          worker/execution/execute.cc worker/execution/node_checks.cc
          worker/execution/script.cc worker/execution/script_busy.cc worker/execution/partition_gate.cc
          worker/execution/section_jobs.cc worker/execution/transaction_runner.cc worker/execution/unit_end.cc
          worker/execution/owner_commit.cc worker/execution/owner_steps.cc worker/execution/trial.cc
          worker/connection/maintenance.cc
          worker/core/held_partitions.cc worker/core/partition_locks.cc worker/notify/mail_reader.cc worker/keeper_turn.cc
          worker/notify/invalidate.cc worker/notify/publish.cc worker/lookup/locate.cc worker/lookup/lock_gate.cc
          worker/lookup/script_inspector.cc worker/core/blocked_clients.cc worker/core/exec_job.cc
          worker/core/log_batch.cc worker/core/mailbox.cc worker/core/proxy_exec.cc worker/core/pubsub.cc
          worker/core/target.cc worker/core/tracking.cc worker/core/watch_table.cc worker/core/worker_state.cc
          worker/upkeep/defragment.cc worker/upkeep/expiry.cc worker/upkeep/memory_upkeep.cc worker/channels.cc
          worker/upkeep/key_lists.cc worker/borrowed_turn.cc worker/nested_turn.cc worker/node_state.cc worker/worker.cc
          worker/workers.cc
          worker/upkeep/index_memory.cc worker/upkeep/search_parts.cc worker/upkeep/searches.cc worker/node_search.cc
          worker/replica_gate.cc worker/notify/gaps.cc
          accept_thread.cc completeness.cc cluster_commands.cc data.cc diagnostics.cc exclusive.cc exec_requests.cc hand_over.cc host.cc huge_pages.cc
          listener.cc measure.cc memory_keeper.cc node.cc ports.cc outcome_commands.cc replica_commands.cc sessions.cc settings.cc
          lock_commands.cc set_aside_commands.cc shutdown.cc single_job.cc site.cc users.cc
          control/cluster_config.cc control/control.cc control/control_link.cc control/control_wait.cc
          control/control_publish.cc control/state_writer.cc state/bus_outbox.cc state/cursors.cc
          state/setting_rules.cc state/shard_query.cc state/shared_settings.cc
          sharing/setting_file.cc sharing/setting_keeper.cc
          control/bus_keys.cc control/control_guard.cc control/control_settings.cc
          router/links/inquiries.cc router/links/message.cc router/links/route.cc router/links/router_reply.cc
          router/links/lost_publications.cc router/links/outages.cc router/links/router_upstream.cc router/links/upstreams.cc
          router/forwarding/client.cc router/forwarding/job.cc router/forwarding/job_command.cc
          router/forwarding/lanes.cc router/forwarding/replica_reads.cc router/forwarding/pipelines.cc
          router/forwarding/waves.cc
          router/fanout/info_totals.cc router/fanout/on_channels.cc router/fanout/on_clients.cc router/fanout/on_info.cc
          router/fanout/on_logs.cc router/fanout/on_nodes.cc router/fanout/on_scan.cc router/fanout/on_scripts.cc
          router/fanout/on_settings.cc router/fanout/on_shards.cc router/fanout/procedures.cc router/fanout/script_copier.cc
          router/fanout/on_gather.cc router/fanout/on_hot_keys.cc router/fanout/port_directory.cc router/fanout/settings_copier.cc
          router/commit/copies.cc router/commit/fiber.cc router/commit/lock_recovery.cc router/commit/scratch.cc
          router/commit/script_fiber.cc router/commit/span.cc router/commit/attempt.cc
          router/commit/attempt_commit.cc router/commit/finishes.cc router/commit/further_locks.cc
          router/commit/held_locks.cc router/commit/span_scheduler.cc router/commit/step_calls.cc
          router/transactions/on_each_key.cc router/transactions/on_keys.cc router/transactions/on_spans.cc
          router/transactions/on_transactions.cc router/transactions/peeks.cc router/transactions/span_all_keys.cc
          router/transactions/span_combine.cc router/transactions/span_commands.cc router/transactions/span_gather.cc
          router/transactions/span_keys.cc router/transactions/span_script.cc router/transactions/span_values.cc
          router/transactions/on_pipelines.cc router/transactions/one_moment.cc router/transactions/split.cc
          router/pubsub/procedures.cc router/pubsub/relay.cc router/pubsub/remote_redirects.cc
          router/pubsub/remote_tracking.cc
          router/search/client_library.cc router/search/on_exec.cc router/search/own_shard.cc
          router/search/cluster_catalog.cc router/search/on_indexes.cc router/search/on_queries.cc router/search/procedures.cc
          router/search/search_job.cc
          router/choice.cc router/router.cc
  DEPS guccho_acl guccho_base guccho_bus guccho_cluster guccho_commands guccho_config guccho_dataset guccho_discard
       guccho_files guccho_locks guccho_machine guccho_memory guccho_metrics guccho_migration guccho_net guccho_oplog guccho_outcomes
       guccho_guard guccho_settings guccho_hotkeys guccho_persistence guccho_pubsub guccho_rdb guccho_search guccho_indexer
       guccho_replication guccho_resp guccho_routing guccho_scripting guccho_slots guccho_store guccho_timelines)
guccho_group_under(guccho_runtime router)
