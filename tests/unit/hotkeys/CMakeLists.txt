guccho_test(hotkeys_test
  SOURCES hot_keys_test.cc
  DEPS guccho_hotkeys guccho_builtin_types)
