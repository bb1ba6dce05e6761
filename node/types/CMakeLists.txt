# The value types. A new type needs its folder, and its name in this line.
set(GUCCHO_TYPES string list set zset hash stream json series bloom suggestions cuckoo count_min top_k t_digest CACHE INTERNAL "")

# guccho_type_registry(NAME TYPES string ... [DEPS lib ...]): tells the store, RDB and the command table which types exist.
# A program that uses one of these links one registry.
function(guccho_type_registry name)
  cmake_parse_arguments(ARG "" "" "TYPES;DEPS" ${ARGN})
  list(TRANSFORM ARG_TYPES APPEND _type)
  list(JOIN ARG_TYPES , getters)
  add_library(${name} OBJECT ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/registry.cc)
  target_compile_definitions(${name} PRIVATE GUCCHO_TYPES=${getters})
  target_link_libraries(${name} PUBLIC ${ARG_DEPS} guccho_types)
  guccho_precompile(${name} guccho_hot_headers)
endfunction()

foreach(type ${GUCCHO_TYPES} sketches)  # the last folder has what four types share
  file(GLOB own_values CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} ${type}/*.cc)
  file(GLOB own_commands CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} ${type}/commands/*.cc)
  list(REMOVE_ITEM own_values ${type}/type.cc)
  list(APPEND values ${own_values})
  list(APPEND commands ${own_commands})
endforeach()
list(TRANSFORM GUCCHO_TYPES APPEND /type.cc OUTPUT_VARIABLE definitions)

guccho_library(guccho_values SOURCES ${values} DEPS guccho_store guccho_rdb guccho_resp guccho_search)
# The packages' own targets define macros, with which the precompiled header would not fit.
find_library(SIMDJSON_LIBRARY simdjson REQUIRED)
find_library(RE2_LIBRARY re2 REQUIRED)
target_link_libraries(guccho_values PRIVATE ${SIMDJSON_LIBRARY} ${RE2_LIBRARY})
guccho_library(guccho_types SOURCES rebuilder.cc ${definitions} ${commands} DEPS guccho_values guccho_commands guccho_resp)
guccho_group_under(guccho_values set zset hash series)  # their file-local names are those of strings and lists
guccho_group_under(guccho_types series)
guccho_compile_apart(hash/hash_value.cc)
guccho_type_registry(guccho_builtin_types TYPES ${GUCCHO_TYPES})
