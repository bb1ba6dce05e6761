# The interfaces, and one folder for each implementation.
add_library(guccho_operator_backend INTERFACE)
target_link_libraries(guccho_operator_backend INTERFACE guccho_flags guccho_operator_model guccho_operator_settings)
foreach(part nodes local kubernetes/api kubernetes)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${part}/CMakeLists.txt)
    add_subdirectory(${part})
  endif()
endforeach()
