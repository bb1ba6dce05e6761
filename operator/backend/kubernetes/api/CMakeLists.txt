# The client of the Kubernetes API, and what is built on it: copies of objects, leadership, the store of resources.
if(NOT GUCCHO_WITH_GRPC)
  return()
endif()
find_package(cpprestsdk REQUIRED)
find_package(nlohmann_json REQUIRED)
guccho_library(guccho_kubernetes_api COLD
  SOURCES
    api_error.cc client.cc config.cc exchange.cc files.cc http_client.cc lease.cc lease_state.cc reflector.cc
    resource_kind.cc store.cc token.cc warning_log.cc watch_stream.cc
  DEPS guccho_operator_backend absl::strings cpprestsdk::cpprest OpenSSL::SSL nlohmann_json::nlohmann_json)
# Its macro U would break fmt.
target_compile_definitions(guccho_kubernetes_api PRIVATE _TURN_OFF_PLATFORM_STRING)
