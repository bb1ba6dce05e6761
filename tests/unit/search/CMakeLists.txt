file(GLOB sources CONFIGURE_DEPENDS RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} *.cc)
guccho_test(search_test SOURCES ${sources} DEPS guccho_search guccho_builtin_types ${HIGHWAY_LIBRARY})
