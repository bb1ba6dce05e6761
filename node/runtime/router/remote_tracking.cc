// Who is told of which key.
#include "node/runtime/router/remote_tracking.h"

#include <algorithm>

#include "node/commands/scripts/scripting.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/worker/worker.h"

namespace guccho::runtime {

bool RemoteTracking::has_clients() const {
  return std::ranges::any_of(worker_.tracking().clients, &Connection::router);
}

std::vector<Connection*> RemoteTracking::clients() const {
  std::vector<Connection*> all;
  std::ranges::copy_if(worker_.tracking().clients, std::back_inserter(all), &Connection::router);
  return all;
}

// Of a script, what it declares: what it reads is known at the other node only.
void RemoteTracking::remember(const Connection& c, const commands::CommandSpec& spec,
                              std::span<const std::string_view> args) {
  if (!c.tracking->remembers() || !(spec.has(commands::kReadonly) || commands::is_script_call(spec))) return;
  std::vector<std::string_view> keys;
  worker_.locator().collect_keys(spec, args, keys);
  for (const std::string_view key : keys) table_.add(key, {c.id, c.worker});
  const uint64_t limit = worker_.config().tracking_table_max_keys;
  while (limit != 0 && table_.size() > limit / worker_.node().workers.size() + 1) tell_readers(table_.any_key());
}

void RemoteTracking::tell_readers(std::string_view key) {
  for (const TrackingTable::Reader& reader : table_.take(key)) {
    Connection* c = worker_.find_connection(reader.client);
    if (c != nullptr && c->tracking && !c->tracking->broadcast)
      worker_.tracker().send_invalidation(*c, {std::string(key)});
  }
}

void RemoteTracking::changed(std::string_view keys, bool here) {
  if (!keys.starts_with('*') && !here) return all_changed();
  std::vector<std::string_view> names;
  for (resp::Elements each(keys); each.left() != 0;) tell_readers(names.emplace_back(resp::text_of(each.next())));
  if (here || worker_.tracking().prefixes.empty()) return;
  for (Connection* c : clients()) {
    std::vector<std::string> wanted;
    for (const std::string_view name : names) {
      const auto begins_it = [&](const std::string& prefix) { return name.starts_with(prefix); };
      if (std::ranges::any_of(c->tracking->prefixes, begins_it)) wanted.emplace_back(name);
    }
    if (!wanted.empty()) worker_.tracker().send_invalidation(*c, wanted);
  }
}

void RemoteTracking::all_changed() {
  table_.clear();
  for (Connection* c : clients()) worker_.tracker().send_invalidation(*c, {});
}

}  // namespace guccho::runtime
