find_package(CURL REQUIRED)
find_package(pugixml REQUIRED)
find_library(BOOST_FILESYSTEM_LIBRARY boost_filesystem REQUIRED)
find_library(ZSTD_LIBRARY zstd REQUIRED)
guccho_library(guccho_transfer_store COLD
  SOURCES credentials.cc digest.cc folder_store.cc http.cc s3_client.cc s3_store.cc signature.cc spool.cc store.cc
          aws_profile.cc s3_replies.cc child.cc packing.cc
  DEPS guccho_base fmt::fmt nlohmann_json::nlohmann_json OpenSSL::Crypto CURL::libcurl absl::strings pugixml::pugixml
       ${BOOST_FILESYSTEM_LIBRARY} ${ZSTD_LIBRARY})
