// Who is told of which key.
#include "node/runtime/router/pubsub/remote_tracking.h"

#include <algorithm>

#include "node/commands/scripts/scripting.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/worker/core/exec_plan.h"

namespace guccho::runtime {

bool RemoteTracking::has_clients() const {
  return std::ranges::any_of(worker_.tracking().clients, &Connection::router);
}

std::vector<Connection*> RemoteTracking::clients() const {
  std::vector<Connection*> all;
  std::ranges::copy_if(worker_.tracking().clients, std::back_inserter(all), &Connection::router);
  return all;
}

void RemoteTracking::remember(const Connection& c, const commands::CommandSpec& spec,
                              std::span<const std::string_view> args, bool reads_count,
                              commands::RoutedClient& client) {
  const bool is_script = commands::is_script_call(spec);
  // Another server cannot be told whose command it runs, so a script's declared keys count there.
  const bool names_client = !worker_.routes().has_other_server;
  const bool needs_origin = c.tracking->no_loop || spec.has(commands::kBlocking);
  if (names_client && needs_origin && (is_script || has_effect(spec.flags))) client.id = c.id;
  if (!reads_count || !(spec.has(commands::kReadonly) || is_script)) return;
  if (is_script && names_client) {
    client = {.id = c.id, .tracks = true};
    c.tracking->read_by_script = true;
    return;
  }
  std::vector<std::string_view> keys;
  uses_.locator.collect_keys(spec, args, keys);
  for (const std::string_view key : keys) table_.add(key, {c.id, c.worker});
  keep_limit();
}

void RemoteTracking::look_after_table() {
  constexpr size_t kMostFreed = 4096;
  table_.free_some(kMostFreed);
  keep_limit();  // a limit may have been lowered
}

void RemoteTracking::keep_limit() {
  const uint64_t limit = worker_.config().tracking_table_max_keys;
  const size_t workers = worker_.node().workers.size();
  while ((limit != 0 && table_.size() > limit / workers + 1) || table_.is_too_large(workers))
    tell_readers(table_.any_key(), 0);
  count();
}

void RemoteTracking::count() {
  worker_.tracking().remote_key_count.set(table_.size());
  worker_.tracking().remote_item_count.set(table_.items());
}

bool RemoteTracking::may_invalidate(const Connection& c, const commands::CommandSpec& spec,
                                    std::span<const std::string_view> args) const {
  if (c.tracking->no_loop || !has_effect(uses_.script_inspector.effective_flags(spec, args))) return false;
  return !spec.plain || c.tracking->broadcast || c.tracking->read_by_script || table_.contains(args[1]);
}

// A report may arrive after the writer has read its key again. So a writer with NOLOOP stays a reader.
void RemoteTracking::tell_reader(uint64_t client, std::string_view key, uint64_t origin) {
  Connection* c = uses_.connections.find(client);
  if (c == nullptr || !c->tracking || c->tracking->broadcast) return;
  if (c->tracking->no_loop && origin == client) return table_.add(key, {c->id, c->worker});
  uses_.tracker.send_invalidation(*c, {std::string(key)}, origin);
}

void RemoteTracking::tell_readers(std::string_view key, uint64_t origin) {
  for (const TrackingTable::Reader& reader : table_.take(key)) tell_reader(reader.client, key, origin);
}

void RemoteTracking::changed(const ChangedKeys& report) {
  if (!report.keys.starts_with('*') && !report.here) return all_changed();
  std::vector<std::string_view> names;
  for (resp::Elements each(report.keys); each.left() != 0;) names.push_back(resp::text_of(each.next()));
  for (const std::string_view name : names)
    report.reader != 0 ? tell_reader(report.reader, name, report.origin) : tell_readers(name, report.origin);
  keep_limit();
  if (report.here || report.reader != 0 || worker_.tracking().prefixes.empty()) return;
  for (Connection* c : clients()) {
    if (c->tracking->no_loop && report.origin == c->id) continue;
    std::vector<std::string> wanted;
    for (const std::string_view name : names) {
      const auto begins_it = [&](const std::string& prefix) { return name.starts_with(prefix); };
      if (std::ranges::any_of(c->tracking->prefixes, begins_it)) wanted.emplace_back(name);
    }
    if (!wanted.empty()) uses_.tracker.send_invalidation(*c, wanted, report.origin);
  }
}

void RemoteTracking::all_changed() {
  table_.clear();
  count();
  for (Connection* c : clients()) uses_.tracker.send_invalidation(*c, {});
}

}  // namespace guccho::runtime
