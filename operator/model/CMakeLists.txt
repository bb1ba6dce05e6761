# The CRD file is compiled in: resources are judged by the very schema that Kubernetes is given.
find_package(yaml-cpp REQUIRED)
find_package(nlohmann_json REQUIRED)
find_package(PkgConfig REQUIRED)
pkg_check_modules(RE2 REQUIRED IMPORTED_TARGET re2)
set(crd ${CMAKE_SOURCE_DIR}/deploy/helm/guccho-operator/files/redisclusters.guccho.io.yaml)
set(user_crd ${CMAKE_SOURCE_DIR}/deploy/helm/guccho-operator/files/redisusers.guccho.io.yaml)
set(store_crd ${CMAKE_SOURCE_DIR}/deploy/helm/guccho-operator/files/redisbackupstores.guccho.io.yaml)
set_property(DIRECTORY APPEND PROPERTY CMAKE_CONFIGURE_DEPENDS ${crd} ${user_crd} ${store_crd})
file(READ ${crd} GUCCHO_CRD_YAML)
file(READ ${user_crd} GUCCHO_USER_CRD_YAML)
file(READ ${store_crd} GUCCHO_STORE_CRD_YAML)
configure_file(crd.cc.in ${CMAKE_CURRENT_BINARY_DIR}/crd.cc @ONLY)

guccho_library(guccho_operator_model COLD
  SOURCES cron.cc fields.cc names.cc parse.cc persistence.cc print.cc releases.cc render.cc rules.cc schema.cc
    archive_flags.cc peer_table.cc refused_field.cc yaml.cc
    ${CMAKE_CURRENT_BINARY_DIR}/crd.cc
  DEPS guccho_base guccho_config guccho_slots guccho_timelines absl::time nlohmann_json::nlohmann_json yaml-cpp PkgConfig::RE2)
