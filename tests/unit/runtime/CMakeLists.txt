guccho_test(runtime_test
  SOURCES blocked_clients_test.cc client_memory_test.cc exclusive_test.cc exec_job_test.cc machine_test.cc
          mailbox_test.cc pubsub_test.cc reply_order_test.cc single_job_test.cc spsc_queue_test.cc state_test.cc
          outages_test.cc partition_locks_test.cc route_choice_test.cc string_map_test.cc tracking_test.cc watch_table_test.cc
          waves_test.cc
  DEPS guccho_runtime guccho_builtin_types)

guccho_test(worker_test
  SOURCES ../commands/harness.cc dispatch_test.cc long_values_test.cc messages_test.cc node_test.cc
          output_gate_test.cc partition_gate_test.cc rig.cc transaction_test.cc
  DEPS guccho_runtime guccho_builtin_types)
