# The operator: one library a folder, in dependency order.
foreach(part model settings plan engine backend transfer top app)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${part}/CMakeLists.txt)
    add_subdirectory(${part})
  endif()
endforeach()
