guccho_test(migration_test
  SOURCES leaving_keys_test.cc
  DEPS guccho_migration guccho_builtin_types)
