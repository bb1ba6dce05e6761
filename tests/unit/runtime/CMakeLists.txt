guccho_test(runtime_test
  SOURCES blocked_clients_test.cc client_memory_test.cc exclusive_test.cc exec_job_test.cc machine_test.cc
          pubsub_test.cc reply_order_test.cc single_job_test.cc spsc_queue_test.cc tracking_test.cc watch_table_test.cc
  DEPS guccho_runtime)
guccho_compile_apart(machine_test.cc watch_table_test.cc)
