# Helpers that give every target the same flags, so that a folder's CMakeLists.txt is its sources and its dependencies.

add_library(guccho_flags INTERFACE)
target_compile_options(guccho_flags INTERFACE
  -Wall -Wextra -Wpedantic -Wshadow -Wnon-virtual-dtor -Woverloaded-virtual
  -Wno-missing-field-initializers  # a designated initializer leaves the rest at its default on purpose
  $<$<BOOL:${GUCCHO_WERROR}>:-Werror> -fno-omit-frame-pointer
  -pthread)  # some of the libraries that we use ask for it, and a precompiled header is good for one set of macros only
target_include_directories(guccho_flags INTERFACE ${CMAKE_SOURCE_DIR})
# Without the checkout's path in __FILE__, ccache finds the objects of tests again from another clone.
target_compile_options(guccho_flags INTERFACE -fmacro-prefix-map=${CMAKE_SOURCE_DIR}/=)
# By default g++ collects its garbage from 128 MiB on, which takes a tenth of its time here.
set(GUCCHO_LATE_GARBAGE_COLLECTION $<$<CXX_COMPILER_ID:GNU>:--param=ggc-min-heapsize=655360>)
target_compile_options(guccho_flags INTERFACE ${GUCCHO_LATE_GARBAGE_COLLECTION})
if(GUCCHO_SANITIZE)
  target_compile_definitions(guccho_flags INTERFACE FMT_CONSTEVAL=)  # the release build checks the format strings
  target_compile_definitions(guccho_flags INTERFACE XXH_NO_INLINE_HINTS=1)  # g++ cannot follow xxHash's forced inlining at -Og
  target_compile_options(guccho_flags INTERFACE -fsanitize=${GUCCHO_SANITIZE} -fno-sanitize-recover=all)
  if(GUCCHO_SANITIZE MATCHES address)
    # No sanitizer notices the use of an empty optional or Result, but the standard library does.
    target_compile_definitions(guccho_flags INTERFACE _GLIBCXX_ASSERTIONS)
  endif()
  # ASan's checks as calls compile in a fifth less time than inline ones.
  target_compile_options(guccho_flags INTERFACE $<$<CXX_COMPILER_ID:GNU>:--param=asan-instrumentation-with-call-threshold=0>)
  # For guccho_limit_pointer_checks. A target's own options would stand before -fsanitize and have no effect.
  target_compile_options(guccho_flags INTERFACE
    $<$<BOOL:$<TARGET_PROPERTY:GUCCHO_NO_POINTER_CHECKS>>:-fno-sanitize=null,alignment,vptr,pointer-overflow,object-size>)
  target_link_options(guccho_flags INTERFACE -fsanitize=${GUCCHO_SANITIZE})
endif()
if(CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  # Only for fuzzing; which warnings there are is g++'s to say.
  target_compile_options(guccho_flags INTERFACE -Wno-error)
elseif(GUCCHO_SANITIZE OR CMAKE_BUILD_TYPE STREQUAL "Debug")
  # In instrumented or barely optimized code, g++ can find false uses of uninitialized values in the standard library.
  target_compile_options(guccho_flags INTERFACE -Wno-maybe-uninitialized)
endif()

# Cold code serves no request of a client and copies no key: the operator, the admin and metrics ports, and the tests. -Og
# compiles it in about half the time of -O2, and no slower than -O0. The libraries under test keep their level.
add_library(guccho_cold_flags INTERFACE)
target_link_libraries(guccho_cold_flags INTERFACE guccho_flags)
target_compile_options(guccho_cold_flags INTERFACE
  "$<$<CONFIG:RelWithDebInfo>:-Og;$<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>>")  # for the same reason

include(GucchoPrecompiled)

# The release and sanitizer presets compile a target's sources in groups (CMAKE_UNITY_BUILD), so that headers are parsed
# and templates are instantiated once a group. This takes out the sources whose file-local names another source has too.
function(guccho_compile_apart)
  set_source_files_properties(${ARGN} PROPERTIES SKIP_UNITY_BUILD_INCLUSION ON)
endfunction()
# guccho_group_under(TARGET FOLDER...): one group of the sources below each of these folders, and one of the rest.
function(guccho_group_under target)
  set_target_properties(${target} PROPERTIES UNITY_BUILD_MODE GROUP)
  get_target_property(sources ${target} SOURCES)
  foreach(source ${sources})
    string(REGEX REPLACE "/.*" "" folder ${source})
    if(NOT folder IN_LIST ARGN)
      set(folder rest)
    endif()
    set_source_files_properties(${source} PROPERTIES UNITY_GROUP ${folder})
  endforeach()
endfunction()
# ./dev names the sources that differ from HEAD. They leave their groups, so that the next edit compiles one file.
set(GUCCHO_EDITED_SOURCES "" CACHE STRING "Sources that are compiled apart from their groups, relative to the checkout")
list(TRANSFORM GUCCHO_EDITED_SOURCES PREPEND ${CMAKE_SOURCE_DIR}/ OUTPUT_VARIABLE GUCCHO_EDITED_PATHS)
set(CMAKE_UNITY_BUILD_BATCH_SIZE 0 CACHE STRING "Sources in a group; 0 for all sources of a target")
if(CMAKE_UNITY_BUILD)
  target_compile_options(guccho_flags INTERFACE -Wno-subobject-linkage)  # g++ takes the sources of a group for headers
endif()

# UBSan's pointer checks nearly double the time that g++ takes, so only the libraries that handle raw bytes get them. Their
# tests get them too, since the linker takes inline functions from the test. All code keeps ASan and UBSan's other checks.
function(guccho_limit_pointer_checks name)
  if(GUCCHO_SANITIZE MATCHES undefined AND CMAKE_CXX_COMPILER_ID STREQUAL "GNU"
     AND NOT name MATCHES "^(guccho_)?(base|slots|resp|store|values|bus|rdb|scripting|net|oplog|dataset)(_test)?$")
    set_target_properties(${name} PROPERTIES GUCCHO_NO_POINTER_CHECKS ON)
  endif()
endfunction()

# Sets a target's level of optimization, its precompiled header and the sources that leave its groups.
function(guccho_set_options name is_cold)
  if(is_cold)
    target_link_libraries(${name} PRIVATE guccho_cold_flags)
    guccho_precompile(${name} guccho_cold_headers)
  else()
    guccho_precompile(${name} guccho_hot_headers)
  endif()
  guccho_limit_pointer_checks(${name})
  guccho_compile_apart(${GUCCHO_EDITED_PATHS})  # a source's properties count only in the folder that declares the target
endfunction()

function(guccho_archive name is_cold)
  add_library(${name} STATIC)
  target_link_libraries(${name} PUBLIC guccho_flags)
  guccho_set_options(${name} ${is_cold})
  if(NOT is_cold)
    set_property(GLOBAL APPEND PROPERTY GUCCHO_HOT_LIBRARIES ${name})
  endif()
endfunction()

# guccho_bundle(NAME LIBRARY...): a build with groups compiles these libraries as one group, into the archive NAME. They must be
# all hot or all cold, and are declared later, in this folder or below it.
function(guccho_bundle name)
  if(CMAKE_UNITY_BUILD)
    foreach(library ${ARGN})
      set(GUCCHO_BUNDLE_OF_${library} ${name} PARENT_SCOPE)
    endforeach()
  endif()
endfunction()

# Replaces each library of the list by its bundle, if it has one.
function(guccho_resolve_bundles list)
  set(archives)
  foreach(library ${${list}})
    if(DEFINED GUCCHO_BUNDLE_OF_${library})
      set(library ${GUCCHO_BUNDLE_OF_${library}})
    endif()
    list(APPEND archives ${library})
  endforeach()
  list(REMOVE_DUPLICATES archives)
  set(${list} ${archives} PARENT_SCOPE)
endfunction()

# guccho_library(NAME [COLD] SOURCES a.cc ... [DEPS lib ...])
function(guccho_library name)
  cmake_parse_arguments(ARG "COLD" "" "SOURCES;DEPS" ${ARGN})
  set(archive ${name})
  guccho_resolve_bundles(archive)
  if(NOT TARGET ${archive})
    guccho_archive(${archive} ${ARG_COLD})
  endif()
  if(NOT archive STREQUAL name)
    add_library(${name} ALIAS ${archive})
  endif()
  guccho_resolve_bundles(ARG_DEPS)
  list(REMOVE_ITEM ARG_DEPS ${archive})
  target_sources(${archive} PRIVATE ${ARG_SOURCES})
  target_link_libraries(${archive} PUBLIC ${ARG_DEPS})
endfunction()

# guccho_executable(NAME [COLD] SOURCES a.cc ... [DEPS lib ...])
function(guccho_executable name)
  cmake_parse_arguments(ARG "COLD" "" "SOURCES;DEPS" ${ARGN})
  add_executable(${name} ${ARG_SOURCES})
  target_link_libraries(${name} PRIVATE guccho_flags ${ARG_DEPS})
  guccho_set_options(${name} ${ARG_COLD})
endfunction()

# guccho_program_objects(NAME [COLD] SOURCES main.cc ... [DEPS lib ...]): a program without its registry of value types.
function(guccho_program_objects name)
  cmake_parse_arguments(ARG "COLD" "" "SOURCES;DEPS" ${ARGN})
  add_library(${name} OBJECT ${ARG_SOURCES})
  target_link_libraries(${name} PUBLIC guccho_flags ${ARG_DEPS})
  guccho_set_options(${name} ${ARG_COLD})
endfunction()

# guccho_program(NAME OBJECTS REGISTRY [lib ...]): the linker keeps the first copy of each template and inline function. It
# reads the objects of those libraries first, so that none of them calls a copy from cold code.
function(guccho_program name objects registry)
  set(hot_objects ${ARGN})
  guccho_resolve_bundles(hot_objects)
  list(TRANSFORM hot_objects REPLACE ".+" "$<TARGET_OBJECTS:\\0>")
  add_executable(${name} ${hot_objects})
  target_link_libraries(${name} PRIVATE ${ARGN} ${objects} ${registry})
endfunction()
