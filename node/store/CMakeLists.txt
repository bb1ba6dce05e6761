guccho_library(guccho_store
  SOURCES active_snapshot.cc block_heap.cc change_log.cc defragment.cc element_walk.cc entry.cc estimate.cc evict.cc
          expire.cc journal.cc key.cc keyspace.cc lazy_free.cc listpack.cc listpack_element.cc mapped_objects.cc slab.cc table.cc
          table_walk.cc
  DEPS guccho_base guccho_slots)
guccho_compile_apart(element_walk.cc table.cc)
