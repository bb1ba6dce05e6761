// Remembering reads, and sending invalidations.
#include "node/runtime/worker/notify/invalidate.h"

#include <algorithm>
#include <map>

#include "node/commands/scripts/scripting.h"

namespace guccho::runtime {

using commands::CommandSpec;
using commands::SessionKind;

namespace {

constexpr std::string_view kChannel = "__redis__:invalidate";

// The changed keys, or null for all of them.
void write_keys(resp::ReplyWriter& reply, const std::vector<std::string>& keys) {
  if (keys.empty()) return reply.null();
  reply.array(keys.size());
  for (const std::string& key : keys) reply.bulk(key);
}

void write_push(resp::Buffer& out, const std::vector<std::string>& keys) {
  resp::ReplyWriter reply(out, resp::Version::kResp3);
  reply.push(2);
  reply.bulk("invalidate");
  write_keys(reply, keys);
}

// A router's relay also learns which client changed the keys, and which client had read them here, or 0.
void tell_relay(Connection& relay, const BroadcastKeys& changed) {
  resp::Buffer out;
  resp::ReplyWriter reply(out, resp::Version::kResp3);
  const auto add = [&reply](const std::vector<std::string>& keys, uint64_t origin, uint64_t reader) {
    reply.push(4);
    reply.bulk("invalidate");
    write_keys(reply, keys);
    reply.integer(static_cast<int64_t>(origin));
    reply.integer(static_cast<int64_t>(reader));
  };
  std::map<uint64_t, std::vector<std::string>> by_origin;
  for (const auto& [key, origin] : changed.keys) by_origin[origin].push_back(key);
  for (const auto& [origin, keys] : by_origin) add(keys, origin, 0);
  for (const Invalidation& one : changed.for_routers) add({one.key}, one.origin, one.client);
  relay.push_message(out.view());
}

// On the router port, a reply that is on its way from another node may hold the old value. A blocked client is told at
// once, unless its own command has made the change.
bool is_told_behind_replies(const Connection& c, uint64_t origin) {
  return c.last_command->has(commands::kBlocking) ? origin == c.id : c.router;
}

void count_readers(Partition& partition) {
  partition.tracked_keys.set(partition.readers.size());
  partition.tracked_items.set(partition.readers.items());
}

}  // namespace

void Tracker::leave(Connection& c) {
  const std::shared_ptr<const commands::Tracking> had = std::move(c.tracking);
  state_.clients.erase(&c);
  state_.count();
  if (had->prefixes.empty()) return;
  for (uint16_t i = 0; i < node_.workers.size(); ++i) {
    Tracker& w = at_worker(i);
    w.worker_.post([&w, from = worker_.index(), prefixes = had->prefixes] {
      for (const std::string& prefix : prefixes) {
        const auto it = w.state_.prefixes.find(prefix);
        --it->second[from];
        const bool none = std::ranges::all_of(it->second, [](uint32_t n) { return n == 0; });
        if (none) w.state_.prefixes.erase(it);
      }
      w.state_.count();
    });
  }
}

// ---- reads and changes ----

void Tracker::remember_keys(const CommandSpec& spec, std::span<const std::string_view> args,
                            const commands::Caller& caller) {
  // For a script, the keys that it reads count, and not the keys that it declares.
  if (spec.keys.empty() || commands::is_script_call(spec)) return;
  if (!commands::find_keys(spec, args, key_scratch_)) return;
  const TrackingTable::Reader reader{caller.origin(),
                                     caller.routed_for != 0 ? TrackingTable::Reader::kAtRouter : caller.worker};
  // A trial reports its changes when it commits, and they must not cancel its later reads. For a client of another
  // node, RemoteTracking::tell_reader() sees to that.
  Tentative* held = caller.routed_for == 0 ? worker_.running().tentative : nullptr;
  for (const commands::KeyPosition& k : key_scratch_) {
    if (held == nullptr || held->effects.empty()) {
      remember_key(args[k.index], reader);
    } else {
      held->add({.kind = Tentative::Effect::Kind::kRead,
                 .home = reader.home,
                 .client = reader.client,
                 .name = std::string(args[k.index]),
                 .text = {}});
    }
  }
}

void Tracker::remember_key(std::string_view key, TrackingTable::Reader reader) {
  constexpr size_t kAlwaysTracked = 1024;
  // Every partition has its share of the limit.
  const size_t workers = node_.workers.size();
  const uint64_t limit = worker_.config().tracking_table_max_keys;
  const uint64_t share = (limit + workers - 1) / workers;
  Partition& partition = worker_.partition_of(key_slot(key));
  TrackingTable& table = partition.readers;
  table.add(key, reader);
  while ((limit != 0 && table.size() > share) || table.is_too_large(workers))
    invalidate_readers(partition, table.any_key(), 0);
  // Near the memory limit, the table stops growing.
  if (table.size() > kAlwaysTracked && memory_pressure() != Pressure::kNone)
    invalidate_readers(partition, table.any_key(), 0);
  count_readers(partition);
}

// The timer's part, for a limit that was lowered. While the node is above the limit, some partition is above its share.
void Tracker::trim_table() {
  constexpr uint64_t kMostAtOnce = 4096;
  const uint64_t limit = worker_.config().tracking_table_max_keys;
  const uint64_t share = limit / node_.workers.size() + (worker_.index() < limit % node_.workers.size() ? 1 : 0);
  Partition& partition = worker_.partition();
  TrackingTable& table = partition.readers;
  table.free_some(kMostAtOnce);
  for (uint64_t i = 0; i < kMostAtOnce && table.is_too_large(node_.workers.size()); ++i)
    invalidate_readers(partition, table.any_key(), 0);
  if (limit == 0 || table.size() <= share) return;
  uint64_t total = 0;
  for (uint16_t i = 0; i < node_.workers.size(); ++i) total += worker_.held().at(i).tracked_keys.value();
  const uint64_t excess = std::min<uint64_t>({total - std::min(total, limit), table.size() - share, kMostAtOnce});
  for (uint64_t i = 0; i < excess; ++i) invalidate_readers(partition, table.any_key(), 0);
}

BroadcastKeys& Tracker::changed_with(const std::string& prefix) {
  std::shared_ptr<BroadcastKeys>& changed = state_.changed[prefix];
  if (!changed) changed = std::make_shared<BroadcastKeys>(BroadcastKeys{.prefix = prefix, .keys = {}});
  return *changed;
}

// Relays ask for all keys, so the empty prefix reaches each of them.
void Tracker::invalidate_readers(Partition& partition, std::string_view key, uint64_t origin) {
  const TrackingTable::Readers readers = partition.readers.take(key);
  if (!readers.empty()) count_readers(partition);
  for (const TrackingTable::Reader& r : readers) {
    Invalidation invalidation{.client = r.client, .origin = origin, .key = std::string(key)};
    if (r.home == TrackingTable::Reader::kAtRouter) {
      changed_with("").for_routers.push_back(std::move(invalidation));
    } else if (r.home == worker_.index()) {
      state_.pending = true;
      state_.own.push_back(std::move(invalidation));
    } else {
      worker_.mailbox().to(r.home).invalidations.push_back(std::move(invalidation));
    }
  }
}

void Tracker::touch(Partition& partition, std::string_view key, uint64_t origin) {
  invalidate_readers(partition, key, origin);
  for (const auto& [prefix, counts] : state_.prefixes) {
    if (!key.starts_with(prefix)) continue;
    uint64_t& known = changed_with(prefix).keys.try_emplace(std::string(key), origin).first->second;
    if (known != origin) known = 0;
  }
}

void Tracker::all_keys_changed() {
  worker_.partition().readers.clear();
  count_readers(worker_.partition());
  state_.changed.clear();
  state_.flushed = state_.pending = !state_.clients.empty();
}

// ---- telling ----

void Tracker::deliver_own_invalidations() {
  state_.pending = false;
  for (const Invalidation& i : std::exchange(state_.own, {})) deliver_invalidation(i);
  if (!std::exchange(state_.flushed, false)) return;
  const std::vector<Connection*> all(state_.clients.begin(), state_.clients.end());
  for (Connection* c : all) send_invalidation(*c, {});
}

void Tracker::deliver_invalidation(const Invalidation& i) {
  Connection* c = uses_.connections.find(i.client);
  if (c == nullptr || c->closing() || !c->tracking || c->tracking->broadcast) return;
  if (c->tracking->no_loop && i.origin == c->id) return;
  send_invalidation(*c, {i.key}, i.origin);
}

void Tracker::deliver_broadcast(const BroadcastKeys& b) {
  const std::vector<Connection*> all(state_.clients.begin(), state_.clients.end());
  for (Connection* c : all) {
    if (!c->tracking->broadcast || std::ranges::find(c->tracking->prefixes, b.prefix) == c->tracking->prefixes.end()) {
      continue;
    }
    if (c->of_router && c->resp == resp::Version::kResp3) {
      tell_relay(*c, b);
      continue;
    }
    std::vector<std::string> keys;
    for (const auto& [key, origin] : b.keys) {
      if (!c->tracking->no_loop || origin != c->id) keys.push_back(key);
    }
    if (!keys.empty()) send_invalidation(*c, keys);
  }
}

// At the end of a turn, after the replies to the commands that changed the keys.
void Tracker::send_broadcasts() {
  for (const auto& [prefix, changed] : std::exchange(state_.changed, {})) {
    const auto asked = state_.prefixes.find(prefix);
    if (asked == state_.prefixes.end()) continue;
    for (uint16_t w = 0; w < asked->second.size(); ++w) {
      if (asked->second[w] == 0) continue;
      if (w == worker_.index()) {
        deliver_broadcast(*changed);
      } else {
        worker_.mailbox().to(w).broadcasts.push_back(changed);
      }
    }
  }
}

void Tracker::send_invalidation(Connection& c, const std::vector<std::string>& keys, uint64_t origin) {
  const commands::Tracking& t = *c.tracking;
  if (t.redirect == 0) {
    if (c.resp != resp::Version::kResp3) return;  // there is no way to tell it
    resp::Buffer out;
    write_push(out, keys);
    return is_told_behind_replies(c, origin) ? c.push_behind_replies(out.view()) : c.push_message(out.view());
  }
  if (!t.redirect_node.is_null()) return uses_.router->redirect_invalidation(c, keys);
  if (t.redirect_worker == worker_.index()) return deliver_redirected(t.redirect, c.id, worker_.index(), keys);
  Tracker& w = at_worker(t.redirect_worker);
  w.worker_.post(
      [&w, to = t.redirect, of = c.id, from = worker_.index(), keys] { w.deliver_redirected(to, of, from, keys); });
}

void Tracker::deliver_redirected(uint64_t to, uint64_t of, uint16_t of_worker, const std::vector<std::string>& keys) {
  Connection* c = uses_.connections.find(to);
  if (c == nullptr || c->closing()) {
    if (of_worker == worker_.index()) return redirection_broke(of, to);
    Tracker& w = at_worker(of_worker);
    return w.worker_.post([&w, of, to] { w.redirection_broke(of, to); });
  }
  send_redirected(*c, keys);
}

void Tracker::send_redirected(Connection& to, const std::vector<std::string>& keys) {
  resp::Buffer out;
  if (to.resp == resp::Version::kResp3) {
    write_push(out, keys);
  } else if (to.kind == SessionKind::kPubsub) {
    resp::ReplyWriter reply(out, to.resp);
    reply.array(3);
    reply.bulk("message");
    reply.bulk(kChannel);
    write_keys(reply, keys);
  }
  if (!out.empty()) to.push_message(out.view());
}

void Tracker::redirection_broke(uint64_t client, uint64_t to) {
  Connection* c = uses_.connections.find(client);
  if (c == nullptr || c->closing() || !c->tracking || c->tracking->redirect != to) return;
  c->tracking->broken = true;
  if (c->resp != resp::Version::kResp3) return;
  resp::Buffer out;
  resp::ReplyWriter reply(out, c->resp);
  reply.push(2);
  reply.bulk("tracking-redir-broken");
  reply.integer(static_cast<int64_t>(to));
  c->push_message(out.view());
}

}  // namespace guccho::runtime
