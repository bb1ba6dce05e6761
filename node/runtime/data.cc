// The node's data as a whole: what snapshots and loading ask of it.
#include "node/rdb/functions.h"
#include "node/replication/replication.h"
#include "node/runtime/node.h"

namespace guccho::runtime {

void Node::request_cut(std::function<void()> work) {
  replication_->request_cut(std::move(work));
}

std::string Node::function_records() {
  const scripting::LibrariesPtr libraries = functions_.current();
  std::string records;
  for (const auto& [name, library] : libraries->by_name) rdb::append_function(records, library->code);
  return records;
}

Status Node::load_library(std::string_view code) {
  const Result<std::string> name = functions_.load(code, scripting::Catalog::OnCollision::kRefuse);
  if (!name) return fail("a function library in it does not load: " + name.error().text);
  return {};
}

void Node::clear_data() {
  flush_everything();
  functions_.flush();
}

}  // namespace guccho::runtime
