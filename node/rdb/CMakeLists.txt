guccho_library(guccho_rdb
  SOURCES dump.cc format.cc functions.cc input.cc load.cc long_string.cc lzf.cc packed.cc reader.cc
          reader_modules.cc reader_parts.cc snapshot_writer.cc writer.cc
  DEPS guccho_store fmt::fmt)
guccho_compile_apart(functions.cc)
