guccho_library(guccho_acl
  SOURCES catalog.cc live_users.cc log.cc password.cc selector.cc user.cc users.cc
  DEPS guccho_base guccho_config OpenSSL::Crypto)
