guccho_library(guccho_resp SOURCES batch.cc buffer.cc parser.cc reply_framer.cc reply_reader.cc writer.cc DEPS guccho_base)
guccho_compile_apart(reply_framer.cc)
