// Listing, closing, pausing and unblocking clients.
#include "node/runtime/sessions.h"

#include <fmt/format.h>

#include "node/base/clock.h"
#include "node/replication/replication.h"
#include "node/runtime/node.h"

namespace guccho::runtime {

using commands::Session;

void Sessions::for_each_session(const std::function<void(Session&)>& visit) {
  for (auto& w : state_.workers.all()) {
    for (auto& [id, c] : w->connections().all()) {
      if (c->closing() || c->internal) continue;
      c->update_usage();
      c->blocked = c->held() == Hold::kDeferred || c->held() == Hold::kPaused || w->router().blocks(id) ||
                   (c->blocked_state && !c->blocked_state->is_over());
      visit(*c);
    }
  }
  link_sessions_ = node_.replication().sessions();
  for (Session& s : link_sessions_) visit(s);
}

void Sessions::close_session(Session& session, bool after_reply) {
  if (session.kind == commands::SessionKind::kReplica || session.kind == commands::SessionKind::kPrimary) {
    return node_.replication().end_session(session.id);
  }
  auto& c = static_cast<Connection&>(session);
  c.home().wake();
  if (!after_reply) {
    home_of(c).blocking().cancel(c);
    return c.close_soon();
  }
  c.close_after_reply = true;
  home_of(c).connections().schedule(c);
}

void Sessions::pause_clients(UnixMillis until, bool all) {
  state_.pauses.pause_by_command(wall_now(), until, all);
}

void Sessions::unpause_clients() {
  state_.pauses.unpause_by_command();
  wake_paused();
}

bool Sessions::hold_for_backup(uint64_t client_id, Millis longest) {
  return state_.pauses.hold_for_backup(client_id, wall_now(), longest);
}

bool Sessions::release_for_backup(uint64_t client_id) {
  state_.locks.with_state([](SharedLocks::State& state) { state.drains_until = {}; });
  wake_paused();
  return state_.pauses.release_for_backup(client_id, wall_now());
}

// The reply waits for a running script. The exclusive section of a hold would make all workers wait for it.
void Sessions::drain_locks(Millis longest, commands::Deferred reply_to) {
  state_.locks.with_state([&](SharedLocks::State& state) { state.drains_until = monotonic_now() + longest; });
  const auto missing = std::make_shared<std::atomic<size_t>>(state_.workers.size());
  for (auto& worker : state_.workers.all()) {
    worker->post([this, missing, reply_to] {
      if (--*missing == 0) state_.workers.complete(reply_to, fmt::format(":{}\r\n", oldest_lock_age().count()));
    });
  }
}

bool Sessions::has_locks() {
  return oldest_lock_age() >= Millis(0);
}

// Negative without a lock.
Millis Sessions::oldest_lock_age() {
  return state_.locks.with([](const locks::LockTable& table) {
    const Instant now = monotonic_now();
    Millis oldest{-1};
    for (const auto& [id, lock] : table.locks())
      oldest = std::max(oldest, std::chrono::duration_cast<Millis>(now - lock.since));
    return oldest;
  });
}

void Sessions::wake_paused() {
  for (auto& w : state_.workers.all()) {
    w->post([&worker = *w] {
      if (!worker.is_nested()) worker.release_paused();  // else its timer does, after the script
    });
  }
}

bool Sessions::unblock(uint64_t client_id, bool with_error) {
  for (auto& w : state_.workers.all()) {
    if (w->blocking().unblock(client_id, with_error) || w->router().unblock(client_id, with_error)) return true;
  }
  return node_.replication().unblock(client_id, with_error);
}

}  // namespace guccho::runtime
