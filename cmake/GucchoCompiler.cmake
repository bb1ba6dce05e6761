# The compiler that the project requires, and the libraries of that compiler which the programs load.

# conda-forge's cross compiler can be one release behind its native one.
if(CMAKE_CROSSCOMPILING)
  set(oldest_gcc 15)
else()
  set(oldest_gcc 16)
endif()
if(CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS oldest_gcc)
  message(FATAL_ERROR "Guccho needs GCC ${oldest_gcc}, and ${CMAKE_CXX_COMPILER} is ${CMAKE_CXX_COMPILER_VERSION}. "
                      "./dev build fetches it: see CONTRIBUTING.md.")
endif()

# Debian's C++ library is older than the compiler, so the programs bring the compiler's own. They find it in the same place
# in the build folder, the package and the image. Debian's C++ libraries then use that copy too: a static one would put two
# copies into the process.
set(GUCCHO_RUNTIME_FOLDER lib/guccho)
set(CMAKE_INSTALL_RPATH $ORIGIN/../${GUCCHO_RUNTIME_FOLDER})
set(CMAKE_BUILD_WITH_INSTALL_RPATH ON)

set(runtime_libraries libstdc++.so.6)
if(GUCCHO_SANITIZE AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU")
  list(APPEND runtime_libraries libasan.so.8 libubsan.so.1 libtsan.so.2)
endif()
file(MAKE_DIRECTORY ${CMAKE_BINARY_DIR}/${GUCCHO_RUNTIME_FOLDER})
foreach(library ${runtime_libraries})
  execute_process(COMMAND ${CMAKE_CXX_COMPILER} ${CMAKE_CXX_FLAGS} -print-file-name=${library}
    OUTPUT_VARIABLE original OUTPUT_STRIP_TRAILING_WHITESPACE COMMAND_ERROR_IS_FATAL ANY)
  # The rename leaves the old file to the programs that are running.
  set(copy ${CMAKE_BINARY_DIR}/${GUCCHO_RUNTIME_FOLDER}/${library})
  execute_process(COMMAND ${CMAKE_STRIP} --strip-debug -o ${copy}.new ${original} COMMAND_ERROR_IS_FATAL ANY)
  file(RPATH_REMOVE FILE ${copy}.new)  # it points into the compiler's folders
  file(RENAME ${copy}.new ${copy})
endforeach()
