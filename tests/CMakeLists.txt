# Tests that CMake builds: unit tests in the shape of the tree, and the simulator.
foreach(part unit sim fuzz bench integration)
  if(EXISTS ${CMAKE_CURRENT_SOURCE_DIR}/${part}/CMakeLists.txt)
    add_subdirectory(${part})
  endif()
endforeach()

add_test(NAME servers COMMAND ${CMAKE_SOURCE_DIR}/dev deps valkey)
set_tests_properties(servers PROPERTIES FIXTURES_SETUP servers)

# The Python tests of the quick tier. They start programs that need gRPC.
if(GUCCHO_WITH_GRPC)
  foreach(folder tidy compat integration)
    guccho_run(python.${folder} python
      COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/run.py --under ${folder} --marked plain --jobs 4)
    set_tests_properties(python.${folder} PROPERTIES RUN_SERIAL ON TIMEOUT 1800 WORKING_DIRECTORY ${CMAKE_SOURCE_DIR}
                         ENVIRONMENT GUCCHO_TEST_BINARIES=${CMAKE_RUNTIME_OUTPUT_DIRECTORY})
    guccho_needs_servers(python.${folder})
  endforeach()
endif()

# The build's own compile_commands.json has only the groups. clangd reads this one, which has each source (see .clangd).
add_custom_command(OUTPUT ${CMAKE_BINARY_DIR}/clangd/compile_commands.json
  COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/tidy/compile_commands.py ${CMAKE_BINARY_DIR}
  DEPENDS ${CMAKE_BINARY_DIR}/compile_commands.json tidy/compile_commands.py
  COMMENT "Listing each source for clangd")
add_custom_target(clangd ALL DEPENDS ${CMAKE_BINARY_DIR}/clangd/compile_commands.json)
