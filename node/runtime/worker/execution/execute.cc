// Running a command's handler, and its statistics.
#include "node/runtime/worker/execution/execute.h"

#include <cstdio>

#include "node/base/clock.h"
#include "node/commands/scripts/scripting.h"
#include "node/commands/secrets.h"
#include "node/runtime/worker/core/atomic_unit.h"

namespace guccho::runtime {

using commands::CommandSpec;
using commands::Where;

namespace {

constexpr int64_t kSlowMicros = 1000;

// Administration is not, as in Redis.
bool is_shown_to_monitors(const CommandSpec& spec) {
  return (spec.flags & (commands::kSkipMonitor | commands::kAdmin)) == 0 || commands::is_script_call(spec);
}

// A transaction or script cannot wait between its commands, so at the ceiling those that add data fail.
bool must_not_grow(const CommandSpec& spec, const commands::Caller& caller) {
  return spec.has(commands::kDenyOom) && !caller.from_primary && is_memory_full();
}

// See Session::wants_ages.
void write_commit_age(const locks::CommitTimes& times, const CommandSpec& spec, std::span<const std::string_view> args,
                      resp::ReplyWriter& reply) {
  if (spec.scope != commands::Scope::kEachKey) return;
  if (const std::optional<Micros> age = times.age_for(args.subspan(1), monotonic_now())) {
    reply.raw("%1\r\n");
    reply.integer(age->count());
  }
}

// Printable text stays as it is. Quotes and other bytes are escaped, as MONITOR and redis-cli show arguments.
void append_escaped(std::string& out, std::string_view bytes) {
  constexpr char kHex[] = "0123456789abcdef";
  for (const char ch : bytes) {
    switch (ch) {
      case '\\':
        out += "\\\\";
        break;
      case '"':
        out += "\\\"";
        break;
      case '\n':
        out += "\\n";
        break;
      case '\r':
        out += "\\r";
        break;
      case '\t':
        out += "\\t";
        break;
      case '\a':
        out += "\\a";
        break;
      case '\b':
        out += "\\b";
        break;
      default:
        if (ch >= ' ' && ch <= '~') {
          out += ch;
        } else {
          const auto b = static_cast<unsigned char>(ch);
          out += {'\\', 'x', kHex[b >> 4], kHex[b & 15]};
        }
    }
  }
}

}  // namespace

bool Executor::execute(const CommandSpec& spec, std::span<const std::string_view> args, Slot slot,
                       const commands::Caller& caller, commands::Session* session, resp::Buffer& out,
                       uint64_t* missing_room) {
  const size_t mark = out.size();
  const size_t log_mark = worker_.log_batch().size();
  resp::ReplyWriter writer(out, caller.resp);
  const InDatabase selected(*this, caller.db);
  // Other handlers hold no partition, and leave the keyspace alone that they get.
  const bool has_data = spec.where == Where::kOwner && (spec.plain || !commands::is_script_call(spec));
  store::Keyspace& data = has_data ? worker_.partition_of(slot).databases[caller.db] : worker_.databases()[Database()];
  commands::Context context(args, spec, writer, data, slot, worker_.now(), worker_.config(), caller, session, commands_,
                            *this, worker_.routes().is_primary);
  const uint64_t outer = std::exchange(worker_.running().client, caller.origin());
  has_noted_write_ = false;
  try {
    const AtomicUnit unit;
    commands::Meter meter(context);
    RunningHandler running(spec, caller, out, meter);
    if (caller.in_exec && must_not_grow(spec, caller)) [[unlikely]] {
      worker_.stats().memory_refusals.add();
      writer.error(kNoRoomToWrite);
    } else {
      if (caller.wants_ages) [[unlikely]]
        write_commit_age(node_.locks.commit_times, spec, args, writer);
      meter.run();
    }
  } catch (const ReplyTooLarge& reply) {
    out.truncate(mark);
    out.fit();
    if (missing_room != nullptr) {
      *missing_room = reply.bytes;
      worker_.running().client = outer;
      return false;
    }
    worker_.stats().memory_refusals.add();
    writer.error(kNoRoomForReply);
  } catch (const commands::Meter::Interruption&) {
    worker_.stats().memory_refusals.add();
    // No further command of a step may see the half of a write.
    const Tentative* held = worker_.running().tentative;
    if (held != nullptr && held->of == Tentative::Of::kLock) throw store::Journal::Full();
    out.truncate(mark);
    out.fit();
    writer.error(commands::kNoRoomForCommand);
  } catch (const store::FeatureRefused& refused) {
    out.truncate(mark);
    writer.error(ReplicaGate::refusal_for(refused.feature));
  }
  worker_.running().client = outer;
  if (worker_.running().must_repeat && !caller.in_exec) [[unlikely]]
    return false;
  // A read that blocks counts too, since it does not run again at its timeout.
  if (caller.tracked && spec.has(commands::kReadonly)) [[unlikely]]
    uses_.tracker.remember_keys(spec, args, caller);
  if (std::exchange(blocked_now_, false)) [[unlikely]] {
    worker_.clock().command_start = nanos_now();
    return false;
  }
  // Some writes announce no key, as those to a stream's groups.
  if (context.dirty() && !has_noted_write_ && spec.has(commands::kWrite)) [[unlikely]]
    note_write(has_data && caller.reach == commands::Reach::kSlot ? std::optional(slot) : std::nullopt);
  if (context.dirty() && !context.rewritten()) replicate(args);
  if (caller.kept_number != 0 && !caller.in_exec)
    keep_outcome(caller, context.deferred() ? std::nullopt : std::optional(out.view().substr(mark)));
  metrics::CommandStats& command_stats = worker_.stats().commands[spec.id];
  const uint64_t end = nanos_now();
  command_stats.record(end - worker_.clock().command_start);
  worker_.stats().loop_command_nanos.add(end - worker_.clock().command_start);
  const auto micros = static_cast<int64_t>((end - worker_.clock().command_start) / 1000);
  const commands::CommandCost cost{.micros = static_cast<uint64_t>(micros),
                                   .reply_bytes = out.size() - std::min(mark, out.size())};
  size_t argument_bytes = 0;
  for (const std::string_view arg : args) argument_bytes += arg.size();
  // The time and the bytes of a script's commands are part of the script's own cost.
  const hotkeys::Cost load =
      caller.in_script ? hotkeys::Cost()
                       : hotkeys::Cost{end - worker_.clock().command_start, argument_bytes + cost.reply_bytes};
  if (!caller.from_primary && hot_keys_.count(load)) [[unlikely]]
    sample_keys(spec, args, load, cost.reply_bytes);
  if (commands::may_be_logged(worker_.config(), args.size(), argument_bytes, cost)) [[unlikely]]
    node_.command_logs.note(worker_.config(), spec, args, cost, worker_.now(), caller.client_id);
  const int64_t latency_threshold = worker_.config().latency_monitor_threshold.count();
  if (latency_threshold != 0 && micros >= latency_threshold * 1000) {
    node_.latency.note(spec.has(commands::kFast) ? "fast-command" : "command", worker_.now(), Micros(micros));
  }
  if (worker_.config().cluster_slot_stats_enabled) [[unlikely]]
    count_slot_usage(spec, args, slot, end - worker_.clock().command_start, caller.from_primary ? 0 : out.size() - mark,
                     log_mark);
  worker_.clock().command_start = end;
  // The clock is read once a turn. The commands behind a slow one would set and judge expiries by an old time.
  if (micros >= kSlowMicros && !caller.in_exec) [[unlikely]]
    worker_.clock().now = wall_now();
  worker_.stats().commands_processed.add();
  if (out.size() > mark && out.data()[mark] == '-') {
    command_stats.failed.add();
    worker_.stats().errors.record(out.view().substr(mark + 1));
  }
  if (gap_in_ != nullptr) [[unlikely]] {
    Connection& c = *std::exchange(gap_in_, nullptr);
    c.socket.fill_gap(c.replies.ready(), gap_bytes_, uses_.output.is_open_for(c));
    worker_.clock().command_start = nanos_now();
  }
  return !context.deferred();
}

// During a pause only reads run, and the log must stand still.
void Executor::keep_outcome(const commands::Caller& caller, std::optional<std::string_view> reply) {
  LogBatch& log = worker_.log_batch();
  if (!worker_.routes().is_primary || (log.empty() && node_.pauses.holds(worker_.now(), true))) return;
  log.outcomes().add({.session = caller.kept_session, .number = caller.kept_number}, reply);
}

std::string_view Executor::apply(dataset::Source source, const commands::CommandSpec& spec,
                                 std::span<const std::string_view> args, dataset::Place place) {
  commands::Caller caller{.db = place.db, .reach = place.reach, .any_keys = true};
  caller.from_primary = true;
  caller.may_block = false;
  apply_reply_.clear();
  applies_log_ = true;
  if (source == dataset::Source::kPrimary) {
    if (node_.exclusive.inside()) worker_.clock().command_start = nanos_now();  // this worker's turn is over
    execute(spec, args, place.slot, caller, nullptr, apply_reply_);
  } else {
    // As a replica, whatever the role: a key that has expired by now was alive when the command first ran.
    resp::ReplyWriter writer(apply_reply_, caller.resp);
    const InDatabase selected(*this, place.db);
    commands::Context context(args, spec, writer, worker_.partition_of(place.slot).databases[place.db], place.slot,
                              worker_.now(), worker_.config(), caller, nullptr, commands_, *this, false);
    spec.handler(context);
  }
  applies_log_ = false;
  if (!apply_reply_.view().starts_with('-')) return {};
  return apply_reply_.view().substr(1, apply_reply_.size() - 3);
}

// The commands that a script calls are part of the script's own cost.
void Executor::count_slot_usage(const CommandSpec& spec, std::span<const std::string_view> args, Slot slot,
                                uint64_t nanos, size_t reply_bytes, size_t log_mark) {
  if (worker_.running().in_script || spec.keys.empty()) return;
  if (!commands::find_keys(spec, args, key_scratch_) || key_scratch_.empty()) return;
  const size_t replicated = worker_.log_batch().size() - std::min(log_mark, worker_.log_batch().size());
  worker_.stats().slots.add(slot.value, {.nanos = nanos,
                                         .bytes_in = resp::request_bytes(args),
                                         .bytes_out = reply_bytes + replicated * node_.host.good_replicas()});
}

[[gnu::noinline]] void Executor::sample_keys(const CommandSpec& spec, std::span<const std::string_view> args,
                                             hotkeys::Cost cost, size_t reply_bytes) {
  constexpr size_t kMostKeptKeys = 1024;
  sampled_keys_.clear();
  if (!spec.keys.empty() && commands::find_keys(spec, args, key_scratch_)) {
    for (const commands::KeyPosition& key : key_scratch_) {
      if ((key.flags & commands::kKeyNotKey) == 0) sampled_keys_.push_back(args[key.index]);
    }
  }
  hot_keys_.add(sampled_keys_, worker_.running().db.value, cost);
  if (hot_keys_.is_in_session() && !worker_.running().in_script && !sampled_keys_.empty())
    hot_keys_.add_to_session(sampled_keys_, {cost.nanos, resp::request_bytes(args) + reply_bytes}, worker_.now());
  if (key_scratch_.capacity() <= kMostKeptKeys) return;
  key_scratch_ = std::vector<commands::KeyPosition>();
  sampled_keys_ = std::vector<std::string_view>();
}

// As monitors see a client.
std::string Executor::monitored_name(const Connection& c) const {
  const std::string& path = worker_.config().unixsocket;
  return !path.empty() && c.address == path + ":0" ? "unix:" + path : c.address;
}

void Executor::feed_monitors(std::string_view who, Database db, std::span<const std::string_view> args,
                             const CommandSpec& spec) {
  if (!is_shown_to_monitors(spec)) return;
  const int64_t micros = worker_.now().time_since_epoch().count() * 1000;
  char head[64];
  const int n = std::snprintf(head, sizeof head, "+%lld.%06lld [%d ", static_cast<long long>(micros / 1'000'000),
                              static_cast<long long>(micros % 1'000'000), db.value);
  std::string line(head, static_cast<size_t>(n));
  line += who;
  line += ']';
  for (size_t i = 0; i < args.size(); ++i) {
    line += " \"";
    append_escaped(line, commands::is_secret(spec, args, i) ? commands::kRedacted : args[i]);
    line += '"';
  }
  line += "\r\n";
  node_.channels.feed_monitors(line);
}

}  // namespace guccho::runtime
