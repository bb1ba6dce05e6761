// The commands by which `guccho backup`, `restore` and `import` work. docs/internals/transfers.md lists them.
#include <fmt/format.h>

#include <algorithm>

#include "node/base/crc.h"
#include "node/base/memory_limit.h"
#include "node/cluster/view.h"
#include "node/commands/cluster/cluster_request.h"
#include "node/commands/cluster/handlers.h"
#include "node/commands/host.h"
#include "node/commands/intake.h"
#include "node/commands/numbers.h"
#include "node/commands/search/handlers.h"
#include "node/commands/text.h"
#include "node/store/keyspace.h"

namespace guccho::commands {

namespace {

constexpr Millis kLongestBackupHold{1000};

SlotSet own_slots(const cluster::View& view) {
  return SlotSet::where([&](Slot slot) { return view.lone || view.owns(slot); });
}

uint64_t keys_in(const Context& c, const SlotSet& slots) {
  uint64_t keys = 0;
  slots.for_each([&](Slot slot) { keys += c.host.data.keys_in_slot(slot); });
  return keys;
}

// `root` is empty if it is not known.
std::string history_lines(const Context& c) {
  const timelines::TimelineHistory history = c.host.replicas.timeline_history();
  std::string out =
      history.root.value != 0 ? fmt::format("root:{:016x}\ntimelines:", history.root.value) : "root:\ntimelines:";
  for (const timelines::Timeline& timeline : history.timelines) out += fmt::format("{:016x} ", timeline.name.value);
  return out + "\n";
}

// Lines as in INFO, so that a later version can add some.
void reply_shard(Context& c, std::string_view more) {
  const auto view = c.host.cluster.view();
  const SlotSet slots = own_slots(*view);
  c.reply.bulk(fmt::format("# Shard\nprimary:{:d}\nmark:{}\nslots:{}\nkeys:{}\n{}{}", view->self().is_primary(),
                           c.host.intake.mark().str(), slots.str(), keys_in(c, slots), history_lines(c), more));
}

// Empty: this node has all keys of its slots, and only this node.
std::string_view why_no_cut(const Context& c) {
  const auto view = c.host.cluster.view();
  if (!view->self().is_primary() || !c.host.replicas.replication_status().is_primary)
    return "TRYAGAIN This node is a replica";
  if (!view->cluster_ok && !view->lone) return "TRYAGAIN The cluster is down";
  const auto is_divided = [](const cluster::SlotTable::Moving& moving) { return !moving.whole || moving.in_doubt; };
  if (std::ranges::any_of(view->slots->migrating, is_divided) ||
      std::ranges::any_of(view->slots->importing, is_divided)) {
    return "TRYAGAIN Slots are changing their owner";
  }
  return c.host.intake.refusal(kReadonly, c.config.await_data);
}

void reply_cut(Context& c) {
  const ReplicationStatus status = c.host.replicas.replication_status();
  const cluster::DataLoss loss = c.host.cluster.view()->loss;
  const int64_t lost_at = loss.kind == cluster::DataLoss::Kind::kNone ? 0 : loss.at.time_since_epoch().count();
  reply_shard(c, fmt::format("replid:{}\noffset:{}\nloss:{}\n", status.replication_id, status.offset.value, lost_at));
}

// `owners` is the same at all nodes that agree on the primaries with slots.
void reply_to_archive(Context& c) {
  const auto view = c.host.cluster.view();
  uint64_t owners = 0;
  for (const cluster::NodeView& node : view->nodes) owners ^= node.slot_count != 0 ? crc64(0, node.id.view()) : 0;
  uint64_t data = 0;
  for (const store::Keyspace* keyspace : c.host.data.keyspaces()) data += keyspace->used_bytes();
  const ReplicationStatus status = c.host.replicas.replication_status();
  std::string archivers;
  for (const ArchiverReport& each : c.host.replicas.archivers())
    archivers += fmt::format("{}/{}/{} ", each.id, each.chain, each.silence.count());
  c.reply.bulk(
      fmt::format("# Archive\nowner:{:d}\nowners:{:x}\ndata:{}\nreplid:{}\nformer:{}\nfork:{}\n{}archivers:{}\n",
                  view->self().slot_count != 0 || view->lone, owners, data, status.replication_id,
                  status.replication_id2, status.second_offset.value - 1, history_lines(c), archivers));
}

// The words after the age. A later version may add more.
std::optional<ArchiverReport> read_archiver_report(const Context& c) {
  constexpr size_t kLongestName = 200;
  constexpr size_t kLongestText = 1000;
  const auto is_name = [](std::string_view word) {
    return word.size() <= kLongestName &&
           std::ranges::all_of(word, [](char x) { return x > ' ' && x <= '~' && x != '/'; });
  };
  if (c.argc() < 10 || !is_name(c.arg(4)) || !is_name(c.arg(5)) || !is_name(c.arg(6))) return std::nullopt;
  if (c.arg(7).size() > kLongestText || c.arg(7).find_first_not_of("0123456789- ") != std::string_view::npos)
    return std::nullopt;
  std::string error(c.arg(8).substr(0, kLongestText));
  std::ranges::replace_if(error, [](char x) { return x < ' ' || x > '~'; }, '?');
  return ArchiverReport{.id = std::string(c.arg(4)),
                        .chain = std::string(c.arg(5)),
                        .series = std::string(c.arg(6)),
                        .windows = std::string(c.arg(7)),
                        .store_error = std::move(error),
                        .is_buffering = c.arg(9) == "1"};
}

void reply_intake(Context& c) {
  const Intake& intake = c.host.intake;
  const uint64_t limit = memory_limit();
  const uint64_t room =
      c.config.maxmemory != 0 && (limit == 0 || c.config.maxmemory < limit) ? c.config.maxmemory : limit;
  reply_shard(c, fmt::format("databases:{}\nroom:{}\nawaits:{:d}\nwriter:{:d}\nending:{:d}\nsnapshots:{:d}\n",
                             c.config.database_count(), room, c.config.await_data, intake.has_writer(c.now),
                             intake.is_end_wanted(c.now), !c.config.save.empty() && !c.config.appendonly));
}

void attach(Context& c) {
  const std::optional<IntakeMark> mark = IntakeMark::parse(c.arg(3));
  if (c.caller.router) return c.reply.error("ERR Use the cluster port");
  if (!mark || !c.host.intake.is_written_by(mark->run)) return c.reply.error("OTHERMARK The shard has another mark");
  c.session->intake_run = mark->run;
  c.reply.ok();
}

void reply_key_count(Context& c) {
  const std::optional<Slot> first = read_slot(c, c.arg(3));
  const std::optional<Slot> last = first ? read_slot(c, c.arg(4)) : std::nullopt;
  if (!last) return;
  c.reply.integer(
      static_cast<int64_t>(keys_in(c, SlotSet::where([&](Slot slot) { return *first <= slot && slot <= *last; }))));
}

void write_checkpoints(Context& c) {
  const std::optional<IntakeMark> mark = IntakeMark::parse(c.arg(2));
  if (!c.host.cluster.view()->self().is_primary()) return c.reply.error("TRYAGAIN This node is a replica");
  if (!mark || !c.host.intake.is_written_by(mark->run)) return c.reply.error("OTHERMARK The shard has another mark");
  if (!c.host.intake.update_checkpoints(c.arg(4))) return c.syntax_error();
  c.mark_dirty();
  c.replicate_as({"PING", std::string(kCheckpointsPing).append(c.arg(4))});
  c.reply.ok();
}

}  // namespace

void handlers::cluster_archive(Context& c) {
  constexpr Millis kGreatestAge = std::chrono::years(100);
  const bool drains = equals_ignore_case("drain", c.arg(2));
  if (!drains && !equals_ignore_case("report", c.arg(2))) return c.syntax_error();
  const Millis time(parse_integer(c.arg(3)).value_or(INT64_MIN));
  if (time < Millis(drains ? 0 : -1) || time > (drains ? kLongestBackupHold : kGreatestAge)) return c.not_an_integer();
  const std::optional<Millis> age = time >= Millis(0) ? std::optional(time) : std::nullopt;
  if (c.argc() > 4) {
    std::optional<ArchiverReport> report = drains ? std::nullopt : read_archiver_report(c);
    if (!report) return c.syntax_error();
    report->checkpoint_age = age;
    c.host.replicas.note_archiver(std::move(*report));
  }
  if (drains) return c.host.clients.drain_locks(time, c.defer());
  c.host.replicas.note_archive(age);
  reply_to_archive(c);
}

void handlers::cluster_backup(Context& c) {
  const bool releases = c.argc() == 3 && equals_ignore_case("release", c.arg(2));
  const bool tries = equals_ignore_case("tryhold", c.arg(2));  // HOLD has waited for the locks
  const bool holds = c.argc() == 4 && (tries || equals_ignore_case("hold", c.arg(2)));
  if (!holds && !releases) return c.syntax_error();
  const Millis time(holds ? parse_integer(c.arg(3)).value_or(0) : 0);
  if (holds && (time <= Millis(0) || time > kLongestBackupHold)) {
    return c.reply.error(fmt::format("ERR A hold lasts 1 to {} milliseconds", kLongestBackupHold.count()));
  }
  if (releases && !c.host.clients.release_for_backup(c.caller.client_id)) {
    return c.reply.error("TRYAGAIN The hold has ended by itself");
  }
  if (const std::string_view why = why_no_cut(c); !why.empty()) return c.reply.error(why);
  if (tries && c.host.clients.has_locks()) return c.reply.error("TRYAGAIN A transaction holds a lock");
  if (holds && !c.host.clients.hold_for_backup(c.caller.client_id, time)) {
    return c.reply.error("TRYAGAIN Another backup holds the writes");
  }
  reply_cut(c);
}

void handlers::cluster_intake(Context& c) {
  const auto is = [&](std::string_view word, size_t values) {
    return c.argc() == 3 + values && equals_ignore_case(word, c.arg(2));
  };
  if (is("nodes", 0)) return cluster_nodes(c);
  if (is("checkpoints", 0)) return c.reply.bulk(c.host.intake.checkpoints());
  if (is("attach", 1)) return attach(c);
  if (is("keys", 2)) return reply_key_count(c);
  if (is("finish", 0)) {
    c.host.intake.ask_for_end(c.now);
  } else if (is("lag", 1)) {
    const int64_t lag = parse_integer(c.arg(3)).value_or(-1);
    if (lag < 0 || lag >= c.now.time_since_epoch().count()) return c.not_an_integer();
    c.host.intake.note_lag(Millis(lag), c.now);
  } else if (!is("get", 0)) {
    return c.syntax_error();
  }
  reply_intake(c);
}

void handlers::cluster_intakemark(Context& c) {
  if (c.argc() == 5 && equals_ignore_case("checkpoints", c.arg(3))) return write_checkpoints(c);
  const bool is_current = c.argc() == 5 && equals_ignore_case("current", c.arg(4));
  if ((c.argc() == 4 || is_current) && equals_ignore_case("indexes", c.arg(2)))
    return import_indexes(c, c.arg(3), is_current);
  if (c.caller.in_exec) return c.reply.error("ERR Command not allowed inside a transaction");
  const std::optional<IntakeMark> expected = IntakeMark::parse(c.arg(2));
  const std::optional<IntakeMark> wanted = IntakeMark::parse(c.arg(3));
  const bool if_empty = c.argc() == 5 && equals_ignore_case("empty", c.arg(4));
  if (!expected || !wanted || (c.argc() > 4 && !if_empty)) return c.syntax_error();
  const auto view = c.host.cluster.view();
  if (!view->self().is_primary()) return c.reply.error("TRYAGAIN This node is a replica");
  // Such a member would drop the mark, and serve half of the data after a failover.
  if (wanted->is_set() && std::ranges::any_of(view->nodes, &cluster::NodeView::is_other_server)) {
    return c.reply.error("ERR A member is Redis or Valkey, which cannot keep the mark");
  }
  if (c.host.intake.mark() != *expected) return c.reply.error("OTHERMARK The shard has another mark");
  if (if_empty && keys_in(c, own_slots(*view)) != 0) return c.reply.error("NOTEMPTY The shard has keys");
  c.host.intake.set_mark(*wanted);
  c.mark_dirty();
  c.replicate_as({"PING", std::string(kIntakePing) + wanted->str()});
  c.reply.ok();
}

}  // namespace guccho::commands
