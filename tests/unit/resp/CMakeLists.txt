guccho_test(resp_test SOURCES batch_test.cc long_messages_test.cc parser_test.cc reply_framer_test.cc reply_reader_test.cc writer_test.cc DEPS guccho_resp)
