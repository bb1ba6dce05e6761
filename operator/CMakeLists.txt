# The operator: one library a folder, in dependency order.
guccho_bundle(guccho_operator_core guccho_operator_model guccho_operator_settings guccho_operator_plan guccho_operator_engine)
guccho_bundle(guccho_operator_runtime guccho_operator_nodes guccho_operator_local guccho_kubernetes_objects guccho_operator_app)
guccho_bundle(guccho_transfer_hot
  guccho_transfer_client guccho_transfer guccho_log_scanner guccho_transfer_merge guccho_transfer_restore)
guccho_bundle(guccho_transfer_cold guccho_transfer_store guccho_transfer_backups guccho_transfer_archive guccho_top)
foreach(part model settings plan engine backend transfer top app)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${part}/CMakeLists.txt)
    add_subdirectory(${part})
  endif()
endforeach()
