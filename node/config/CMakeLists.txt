guccho_library(guccho_config COLD
  SOURCES client_address.cc config.cc directives.cc edit.cc fields.cc limits.cc live_settings.cc load.cc rewrite.cc special_fields.cc
          compaction_policy.cc
  DEPS guccho_base)
