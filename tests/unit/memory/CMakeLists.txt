guccho_test(memory_test SOURCES budget_test.cc DEPS guccho_memory)
