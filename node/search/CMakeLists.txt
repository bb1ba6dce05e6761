file(GLOB_RECURSE sources CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *.cc)
guccho_library(guccho_search SOURCES ${sources} DEPS guccho_base guccho_slots guccho_resp guccho_store)
# The packages' own targets define macros, with which the precompiled header would not fit.
find_library(STEMMER_LIBRARY stemmer REQUIRED)
target_link_libraries(guccho_search PRIVATE ${STEMMER_LIBRARY} ${UTF8PROC_LIBRARY} ${HIGHWAY_LIBRARY})
guccho_compile_apart(vectors/distance.cc)  # Highway includes it once for each instruction set
