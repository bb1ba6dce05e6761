guccho_test(pubsub_test SOURCES exchange_test.cc gaps_test.cc DEPS guccho_pubsub)
