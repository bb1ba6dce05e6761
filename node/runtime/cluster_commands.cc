// Passing requests on, and their answers back to the client.
#include "node/runtime/cluster_commands.h"

#include <utility>

#include "node/migration/migration.h"
#include "node/migration/slot_moves.h"
#include "node/runtime/control/control.h"
#include "node/runtime/exec_requests.h"
#include "node/runtime/node.h"

namespace guccho::runtime {

using commands::Deferred;

std::shared_ptr<const cluster::View> ClusterCommands::view() const {
  return state_.view();
}

NodeId ClusterCommands::my_id() const {
  return state_.routes.view()->self().id;
}

void ClusterCommands::cluster_request(cluster::Request request, Deferred reply_to) {
  if (ExecRequests* exec = ExecRequests::current()) return exec->add(std::move(request));
  node_.control().submit(std::move(request), [this, reply_to](const Result<std::string>& result, bool integer) {
    state_.workers.complete(reply_to, core_reply(result, integer));
  });
}

std::vector<commands::ClusterLink> ClusterCommands::cluster_links() const {
  return node_.control().links();
}

uint64_t ClusterCommands::cluster_links_over_limit() const {
  return node_.control().links_over_limit();
}

void ClusterCommands::migrate(commands::Migration migration, Deferred reply_to) {
  node_.migrations().submit(std::move(migration), [this, reply_to](std::string reply) {
    state_.workers.complete(reply_to, std::move(reply));
  });
}

void ClusterCommands::import_slots(commands::SlotImport import, Deferred reply_to) {
  node_.slot_moves().import(std::move(import), reply_to);
}

Status ClusterCommands::export_slots(const std::vector<commands::SlotExport>& moves) {
  return node_.slot_moves().enqueue(moves);
}

bool ClusterCommands::cancel_exports() {
  return node_.slot_moves().cancel();
}

std::vector<commands::SlotMigration> ClusterCommands::slot_migrations() const {
  return node_.slot_moves().log().list();
}

}  // namespace guccho::runtime
