guccho_library(guccho_store
  SOURCES active_snapshot.cc block_heap.cc change_log.cc defragment.cc element_walk.cc entry.cc estimate.cc evict.cc expire.cc ../types/hash/hash_expiry.cc ../types/hash/hash_table.cc ../types/hash/hash_value.cc
          ../types/string/hyperloglog.cc ../types/stream/id_tree.cc ../types/set/intset.cc key.cc keyspace.cc lazy_free.cc ../types/list/list_blocks.cc ../types/list/list_edit.cc ../types/list/list_value.cc
          ../types/list/list_walk.cc listpack.cc listpack_element.cc mapped_objects.cc ../types/zset/rank_tree.cc ../types/zset/rank_tree_walk.cc ../types/set/set_table.cc ../types/set/set_value.cc
          slab.cc ../types/stream/stream.cc ../types/stream/stream_block.cc ../types/stream/stream_group.cc ../types/stream/stream_image.cc ../types/stream/stream_parts.cc ../types/stream/stream_value.cc ../types/string/string_value.cc
          ../types/string/string_walk.cc table.cc table_walk.cc value_walk.cc ../types/zset/zset_loader.cc ../types/zset/zset_tree.cc ../types/zset/zset_value.cc
  DEPS guccho_base guccho_slots)
guccho_compile_apart(element_walk.cc ../types/hash/hash_value.cc ../types/list/list_value.cc ../types/string/string_value.cc table.cc ../types/zset/zset_value.cc)
