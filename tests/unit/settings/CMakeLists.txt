guccho_test(settings_test SOURCES exchange_test.cc journal_test.cc table_test.cc DEPS guccho_settings)
