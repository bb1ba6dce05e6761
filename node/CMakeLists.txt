# The node: one library a folder, in dependency order.
guccho_bundle(guccho_data_paths guccho_indexer guccho_replication guccho_migration guccho_persistence)
foreach(part base memory slots timelines discard resp store bus settings guard cluster routing config machine acl hotkeys metrics rdb scripting search commands
             types indexer net files oplog outcomes locks pubsub dataset replication migration persistence runtime admin
             supervise app)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${part}/CMakeLists.txt)
    add_subdirectory(${part})
  endif()
endforeach()
