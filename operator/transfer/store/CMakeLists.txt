find_package(CURL REQUIRED)
guccho_library(guccho_transfer_store
  SOURCES credentials.cc digest.cc folder_store.cc http.cc s3_client.cc s3_store.cc signature.cc spool.cc store.cc xml.cc
  DEPS guccho_base fmt::fmt nlohmann_json::nlohmann_json OpenSSL::Crypto CURL::libcurl)
