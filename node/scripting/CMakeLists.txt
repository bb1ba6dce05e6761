# Lua and its library bit are Debian packages; they are called directly, not loaded by scripts.
find_package(PkgConfig REQUIRED)
pkg_check_modules(LUA REQUIRED IMPORTED_TARGET lua5.1 lua5.1-bitop)
guccho_library(guccho_scripting
  SOURCES catalog.cc engine.cc evaluator.cc function_engine.cc guards.cc heap.cc json.cc json_decode.cc json_encode.cc
          msgpack.cc redis_api.cc running.cc sandbox.cc script_cache.cc settings.cc sha1.cc shebang.cc struct.cc values.cc
  DEPS guccho_base guccho_resp OpenSSL::Crypto PkgConfig::LUA)
target_link_libraries(guccho_scripting PRIVATE ${UTF8PROC_LIBRARY})
guccho_compile_apart(struct.cc)
