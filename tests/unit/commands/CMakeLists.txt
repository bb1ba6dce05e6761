guccho_test(commands_test
  SOURCES acl_test.cc bitmap_test.cc cluster_test.cc connection_test.cc dump_test.cc function_test.cc generic_test.cc
          harness.cc hash_expire_test.cc hash_test.cc list_test.cc newer_test.cc pubsub_test.cc room_test.cc
          json_test.cc json_tree_test.cc random_writes.cc scripting_test.cc server_test.cc set_test.cc
          sketch_undo_test.cc sort_test.cc stream_test.cc string_test.cc table_test.cc undo_test.cc zset_test.cc
  DEPS guccho_commands guccho_builtin_types guccho_store guccho_resp)
