// The calls about moving slots.
#include <algorithm>

#include "node/admin/service.h"

namespace guccho::admin {
namespace {

constexpr size_t kLongestId = 128;

// It is shown in logs and kept in a line of a file.
bool is_name(const std::string& text) {
  return !text.empty() && text.size() <= kLongestId &&
         std::ranges::all_of(text, [](char ch) { return ch > ' ' && ch <= '~'; });
}

}  // namespace

grpc::Status AdminService::Migrate(grpc::ServerContext* context, const v1::MigrateRequest* r, v1::MutationResponse*) {
  FieldReader fields;
  fields.require(is_name(r->migration_id()), "migration_id", "is no word of 1 to 128 printable characters");
  MigrationOrder order{.id = r->migration_id(),
                       .slots = fields.slots(r->slots(), "slots"),
                       .target = fields.id(r->target_id(), "target_id"),
                       .bytes_per_second = r->bytes_per_second()};
  View view;
  if (const auto s = admit(fields, r->guard(), view); !s.ok()) return s;
  if (const auto s = carry_out(context, decide_move(*view, order.slots, order.target)); !s.ok()) return s;
  return answer(context, [&](AdminHost::Done done) { host_.migrate(std::move(order), std::move(done)); });
}

grpc::Status AdminService::CancelMigration(grpc::ServerContext* context, const v1::CancelMigrationRequest* r,
                                           v1::MutationResponse*) {
  FieldReader fields;
  fields.require(is_name(r->migration_id()), "migration_id", "is no word of 1 to 128 printable characters");
  View view;
  if (const auto s = admit(fields, r->guard(), view); !s.ok()) return s;
  return answer(context, [&](AdminHost::Done done) { host_.cancel_migration(r->migration_id(), std::move(done)); });
}

grpc::Status AdminService::MigrationProgress(grpc::ServerContext*, const v1::MigrationProgressRequest* r,
                                             v1::MigrationProgressResponse* response) {
  to_proto(host_.migration(r->migration_id()), response);
  return grpc::Status::OK;
}

}  // namespace guccho::admin
