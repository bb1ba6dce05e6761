find_package(liblzf REQUIRED)
guccho_test(rdb_test SOURCES big_values_test.cc lzf_test.cc parts_test.cc newer_streams_test.cc rdb_test.cc support.cc
  DEPS guccho_rdb guccho_builtin_types liblzf::liblzf)

# redis-server's dump through our code and back into redis-server.
guccho_executable(rdb_roundtrip COLD SOURCES ${CMAKE_SOURCE_DIR}/tests/compat/rdb_roundtrip.cc DEPS guccho_rdb guccho_builtin_types)
guccho_run(rdb_compat unit NEEDS rdb_roundtrip
  COMMAND Python3::Interpreter ${CMAKE_SOURCE_DIR}/tests/compat/rdb_compat.py $<TARGET_FILE:rdb_roundtrip>)
guccho_needs_servers(rdb_compat)
