guccho_test(router_test SOURCES info_totals_test.cc router_reply_test.cc DEPS guccho_runtime)
