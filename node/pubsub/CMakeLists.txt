guccho_library(guccho_pubsub SOURCES exchange.cc frames.cc inbound.cc outbound.cc subscriptions.cc
  DEPS guccho_base guccho_bus)
