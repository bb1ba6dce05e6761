// Reading a replica's greeting, and handing its connection to the replication thread.
#include "node/runtime/replica_commands.h"

#include <algorithm>
#include <charconv>

#include "node/base/clock.h"
#include "node/commands/numbers.h"
#include "node/net/psync.h"
#include "node/replication/full_sync.h"
#include "node/replication/replication.h"
#include "node/runtime/node.h"
#include "node/runtime/worker/execution/script_run.h"

namespace guccho::runtime {

using commands::Deferred;
using commands::Session;

namespace {

bool equals(std::string_view a, std::string_view lower) {
  return std::equal(a.begin(), a.end(), lower.begin(), lower.end(),
                    [](char x, char y) { return (x >= 'A' && x <= 'Z' ? x + 32 : x) == y; });
}

// REPLCONF: pairs of option and value. False: an option is unknown (its error was written).
bool read_hello(const commands::Context& c, replication::ReplicaHello& hello) {
  for (size_t i = 1; i + 1 < c.argc(); i += 2) {
    const std::string_view option = c.arg(i);
    const std::string_view value = c.arg(i + 1);
    if (equals(option, "listening-port")) {
      const auto [end, ec] = std::from_chars(value.data(), value.data() + value.size(), hello.listening_port);
      if (ec != std::errc() || end != value.data() + value.size()) {
        c.reply.error("ERR value is not an integer or out of range");
        return false;
      }
    } else if (equals(option, "ip-address")) {
      hello.ip = value;
    } else if (equals(option, "capa")) {
      hello.can_eof |= equals(value, "eof");
      hello.can_psync2 |= equals(value, "psync2");
      hello.wants_history |= equals(value, timelines::kHistoryCapability);
      hello.can_json |= equals(value, net::kJsonCapability);
      hello.can_bloom |= equals(value, net::kBloomCapability);
      hello.can_sketches |= equals(value, net::kSketchCapability);
      // Redis 8 is known by the second.
      hello.can_field_expiry |= equals(value, net::kFieldExpiryCapability) || equals(value, "rdb-channel-repl");
    } else if (equals(option, "version")) {
      std::from_chars(value.data(), value.data() + value.size(), hello.major_version);
    } else if (equals(option, "rdb-filter-only")) {
      if (!equals(value, "functions")) {
        c.reply.error("ERR Unsupported rdb-filter-only option: " + std::string(value));
        return false;
      }
      hello.functions_only = true;
    } else if (equals(option, "rdb-only")) {
      if (value != "0" && value != "1") {
        c.reply.error("ERR value is out of range, must be one of 0 or 1");
        return false;
      }
      hello.rdb_only = value == "1";
    } else if (equals(option, "archive")) {
      hello.is_archive = value == "1";
    } else if (equals(option, "set-cluster-node-id")) {
      hello.node = NodeId::parse(value).value_or(NodeId());
    } else if (!equals(option, "ack") && !equals(option, "fack") && !equals(option, "getack")) {
      c.reply.error("ERR Unrecognized REPLCONF option: " + std::string(option));
      return false;
    }
  }
  return true;
}

}  // namespace

void ReplicaCommands::note_receipt(std::string_view text) {
  if (const auto number = commands::parse_integer(text)) receipts_.add(static_cast<uint32_t>(*number), monotonic_now());
}

bool ReplicaCommands::may_have_taken(uint32_t receipt, Millis within) const {
  return receipts_.may_have(receipt, monotonic_now() - within);
}

commands::ReplicationStatus ReplicaCommands::replication_status() const {
  if (current_worker != nullptr) current_worker->append_finished_units();
  node_.replication().end_pause();
  return node_.replication().status();
}

void ReplicaCommands::note_archive(std::optional<Millis> checkpoint_age) {
  node_.replication().archive().note(checkpoint_age, monotonic_now());
}

void ReplicaCommands::note_archiver(ArchiverReport report) {
  node_.replication().archive().note_report(std::move(report), monotonic_now());
}

std::vector<ArchiverReport> ReplicaCommands::archivers() {
  return node_.replication().archive().reports(monotonic_now());
}

timelines::TimelineHistory ReplicaCommands::timeline_history() {
  return node_.host().timeline_history();
}

void ReplicaCommands::wait_for_replicas(commands::Acknowledged what, int64_t replicas, Millis timeout,
                                        Deferred reply_to) {
  // WAIT is a barrier, so the connection's earlier writes have run.
  Worker& home = state_.workers.at(reply_to.worker);
  home.append_finished_units();
  Connection& c = *home.find_connection(reply_to.client_id);
  const int64_t head = state_.log.head();
  c.wrote |= c.of_router;  // its client wrote on another connection
  c.note_logged(head, state_.term());
  c.routed.wrote_here = false;
  c.has_waited = true;
  if (c.written_in_term.value_or(state_.term()) != state_.term())
    return state_.workers.complete(reply_to,
                                   what == commands::Acknowledged::kApplied ? ":0\r\n" : "*2\r\n:0\r\n:0\r\n");
  // A replica without an append-only file is at 0 there. A full sync may have set the log back.
  const int64_t least = what == commands::Acknowledged::kApplied ? 0 : 1;
  if (what == commands::Acknowledged::kInFileHereToo) node_.persistence().aof().request_sync();
  node_.replication().wait(what, std::min(std::max(c.written_until, least), head), replicas, timeout, reply_to);
}

void ReplicaCommands::replication_command(Session& session, commands::Context& context) {
  auto& connection = static_cast<Connection&>(session);
  if (context.spec.role == commands::Role::kReplconf) {
    if (context.argc() % 2 == 0) return context.syntax_error();
    if (read_hello(context, connection.replica_hello)) context.reply.ok();
    return;
  }
  replication::SyncRequest request;
  request.old_sync = context.argc() == 1;  // SYNC names no position
  if (!request.old_sync) {
    request.replication_id = context.arg(1);
    const std::string_view offset = context.arg(2);
    const auto [end, ec] = std::from_chars(offset.data(), offset.data() + offset.size(), request.offset);
    if (ec != std::errc() || end != offset.data() + offset.size()) return context.not_an_integer();
  }
  const std::shared_ptr<const cluster::View> v = state_.routes.view();
  if (!v->self().is_primary() && !node_.replication().link_up()) {
    return context.reply.error("NOMASTERLINK Can't SYNC while not connected with my master");
  }
  // Emptiness must not be fed to replicas that may still hold the data. Replicas of every kind
  // take these two codes for "ask again later".
  if (v->down_reason == cluster::DownReason::kLoading) {
    return context.reply.error("LOADING Redis is loading the dataset in memory");
  }
  if (v->self().is_primary() && v->down_reason == cluster::DownReason::kAwaitingTakeover) {
    return context.reply.error(
        "NOMASTERLINK This primary restarted without its data and waits for a replica to take over");
  }
  if (connection.replica_hello.functions_only) {
    if (!request.old_sync) return context.reply.error("ERR rdb-filter-only goes with SYNC");
    connection.close_after_reply = true;
    return context.reply.raw(replication::transfer_of_functions(node_.host()));
  }
  // The stream leaves the worker after this turn, when the command is out of the connection's hands.
  context.defer();
  Worker& home = home_of(connection);
  home.post([this, &home, id = connection.id, request] {
    Connection* c = home.find_connection(id);
    if (c == nullptr || c->closing()) return;
    std::string unsent;
    std::string unread;
    const replication::ReplicaHello hello = c->replica_hello;
    if (c->subscriptions) home.pubsub().leave_channels(*c);
    if (c->tracking) home.tracker().leave(*c);
    Session as_client = *c;
    as_client.kind = commands::SessionKind::kReplica;
    net::Stream stream = c->take_stream(unsent, unread);
    c->close_soon();
    node_.replication().adopt_replica(std::move(stream), std::move(unsent), std::move(unread), hello, request,
                                      std::move(as_client));
  });
}

}  // namespace guccho::runtime
