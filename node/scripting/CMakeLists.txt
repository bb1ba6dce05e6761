# Lua and its two C libraries are Debian packages; they are called directly, not loaded by scripts.
find_package(PkgConfig REQUIRED)
pkg_check_modules(LUA REQUIRED IMPORTED_TARGET lua5.1 lua5.1-cjson lua5.1-bitop)
guccho_library(guccho_scripting
  SOURCES catalog.cc engine.cc evaluator.cc function_engine.cc msgpack.cc redis_api.cc running.cc sandbox.cc script_cache.cc settings.cc sha1.cc
          shebang.cc struct.cc values.cc
  DEPS guccho_base guccho_resp OpenSSL::Crypto PkgConfig::LUA)
guccho_compile_apart(struct.cc)
