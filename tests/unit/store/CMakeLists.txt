guccho_test(store_test
  SOURCES block_heap_test.cc borrowing_test.cc estimate_test.cc hash_expiry_test.cc hyperloglog_test.cc id_tree_test.cc keyspace_test.cc list_value_test.cc listpack_test.cc model.cc
          rank_tree_test.cc set_value_test.cc slab_test.cc snapshot_test.cc stream_test.cc table_test.cc
          zset_value_test.cc
  DEPS guccho_store guccho_builtin_types)
