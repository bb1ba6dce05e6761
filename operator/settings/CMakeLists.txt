find_package(CURL REQUIRED)
find_package(nlohmann_json REQUIRED)
guccho_library(guccho_operator_settings COLD
  SOURCES advance.cc certificates.cc client_tls.cc logins.cc node_trust.cc record.cc report.cc
  DEPS guccho_operator_model guccho_acl guccho_config nlohmann_json::nlohmann_json OpenSSL::Crypto CURL::libcurl)
