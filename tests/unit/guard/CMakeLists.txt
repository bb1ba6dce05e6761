guccho_test(guard_test SOURCES guard_test.cc DEPS guccho_guard)
