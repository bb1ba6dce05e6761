# The pure part builds everywhere; what speaks to an API server needs cpprestsdk.
find_package(nlohmann_json REQUIRED)
guccho_library(guccho_kubernetes_objects
  SOURCES certificates.cc encoding.cc merge.cc naming.cc observation.cc pods.cc rendering.cc volumes.cc
  DEPS guccho_operator_model nlohmann_json::nlohmann_json OpenSSL::Crypto)
if(GUCCHO_WITH_GRPC)
  guccho_library(guccho_operator_kubernetes
    SOURCES belongings.cc copies.cc kubernetes_backend.cc template_check.cc
    DEPS guccho_kubernetes_objects guccho_kubernetes_api)
endif()
