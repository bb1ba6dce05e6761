guccho_test(runtime_test
  SOURCES ack_waiters_test.cc apply_progress_test.cc blocked_clients_test.cc client_memory_test.cc data_dir_test.cc
          exclusive_test.cc exec_job_test.cc leaving_keys_test.cc load_test.cc machine_test.cc output_limit_test.cc psync_reply_test.cc
          pubsub_test.cc replication_log_test.cc reply_order_test.cc single_job_test.cc spool_test.cc
          spsc_queue_test.cc sync_pieces_test.cc tracking_test.cc watch_table_test.cc
  DEPS guccho_runtime)
guccho_compile_apart(machine_test.cc watch_table_test.cc)
