guccho_test(config_test
  SOURCES directives_test.cc edit_test.cc limits_test.cc live_settings_test.cc load_test.cc rewrite_test.cc
  DEPS guccho_config)
