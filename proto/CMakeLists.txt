# Generated code of the admin service; everything that includes it needs gRPC.
if(NOT GUCCHO_WITH_GRPC)
  return()
endif()
find_package(Protobuf REQUIRED)
find_program(GUCCHO_GRPC_CPP_PLUGIN grpc_cpp_plugin REQUIRED)
find_package(PkgConfig REQUIRED)
pkg_check_modules(GRPCPP REQUIRED IMPORTED_TARGET grpc++)

set(proto guccho/admin/v1/admin)
set(generated
  ${CMAKE_CURRENT_BINARY_DIR}/${proto}.pb.cc ${CMAKE_CURRENT_BINARY_DIR}/${proto}.pb.h
  ${CMAKE_CURRENT_BINARY_DIR}/${proto}.grpc.pb.cc ${CMAKE_CURRENT_BINARY_DIR}/${proto}.grpc.pb.h)
add_custom_command(
  OUTPUT ${generated}
  COMMAND protobuf::protoc -I ${CMAKE_CURRENT_SOURCE_DIR} --cpp_out=${CMAKE_CURRENT_BINARY_DIR}
          --grpc_out=${CMAKE_CURRENT_BINARY_DIR} --plugin=protoc-gen-grpc=${GUCCHO_GRPC_CPP_PLUGIN} ${proto}.proto
  DEPENDS ${CMAKE_CURRENT_SOURCE_DIR}/${proto}.proto
  VERBATIM)

# Not guccho_library: generated code is not held to our warnings. Include "guccho/admin/v1/admin.grpc.pb.h".
add_library(guccho_admin_proto STATIC ${generated})
target_include_directories(guccho_admin_proto SYSTEM PUBLIC ${CMAKE_CURRENT_BINARY_DIR})
target_compile_options(guccho_admin_proto PRIVATE $<$<CONFIG:RelWithDebInfo>:-Og> ${GUCCHO_LATE_GARBAGE_COLLECTION})  # it is cold code
target_link_libraries(guccho_admin_proto PUBLIC PkgConfig::GRPCPP protobuf::libprotobuf)
target_compile_options(guccho_admin_proto PUBLIC ${GUCCHO_ABSEIL_OPTIONS})
