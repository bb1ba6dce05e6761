// Running a command's handler, and what is counted and shown of it.
#include <cstdio>

#include "node/base/clock.h"
#include "node/commands/scripting.h"
#include "node/commands/secrets.h"
#include "node/runtime/node.h"
#include "node/runtime/worker/worker.h"

namespace guccho::runtime {

using commands::CommandSpec;
using commands::Where;

namespace {

// Administration is not, as in Redis.
bool is_shown_to_monitors(const CommandSpec& spec) {
  return (spec.flags & (commands::kSkipMonitor | commands::kAdmin)) == 0 || commands::is_script_call(spec);
}

}  // namespace

Worker& Worker::data_owner(Slot slot) {
  return node_.exclusive().inside() ? node_.worker(node_.owner_of(slot)) : *this;
}

bool Worker::execute(const CommandSpec& spec, std::span<const std::string_view> args, Slot slot,
                     const commands::Caller& caller, commands::Session* session, resp::Buffer& out) {
  const size_t mark = out.size();
  const size_t log_mark = log_batch_.size();
  resp::ReplyWriter writer(out, caller.resp);
  const InDatabase selected(*this, caller.db);
  store::Keyspace& data = spec.where == Where::kOwner ? data_owner(slot).databases_[caller.db] : databases_[Database()];
  commands::Context context(args, spec, writer, data, slot, now_, *config_, caller, session, node_, *this,
                            routes_->is_primary);
  const uint64_t outer = std::exchange(running_client_, caller.client_id);
  spec.handler(context);
  running_client_ = outer;
  if (blocking_.take_blocked_now()) [[unlikely]] {
    command_start_ = nanos_now();
    return false;
  }
  if (context.dirty() && !context.rewritten()) replicate(args);
  if (caller.tracked && spec.has(commands::kReadonly)) [[unlikely]]
    remember_keys(spec, args, caller);
  metrics::CommandStats& command_stats = stats_.commands[spec.id];
  const uint64_t end = nanos_now();
  command_stats.record(end - command_start_);
  stats_.loop_command_nanos.add(end - command_start_);
  const auto micros = static_cast<int64_t>((end - command_start_) / 1000);
  const commands::CommandCost cost{.micros = static_cast<uint64_t>(micros),
                                   .reply_bytes = out.size() - std::min(mark, out.size())};
  if (commands::may_be_logged(*config_, args, cost)) [[unlikely]]
    node_.command_logs().note(*config_, spec, args, cost, now_, caller.client_id);
  const int64_t latency_threshold = config_->latency_monitor_threshold.count();
  if (latency_threshold != 0 && micros >= latency_threshold * 1000) {
    node_.note_latency(spec.has(commands::kFast) ? "fast-command" : "command", now_, Micros(micros));
  }
  if (config_->cluster_slot_stats_enabled) [[unlikely]]
    count_slot_usage(spec, args, slot, end - command_start_, out.size() - mark, log_mark);
  command_start_ = end;
  stats_.commands_processed.add();
  if (out.size() > mark && out.data()[mark] == '-') {
    command_stats.failed.add();
    const std::string_view text = out.view().substr(mark + 1);
    stats_.errors.record(text.substr(0, text.find_first_of(" \r")));
  }
  return !context.deferred();
}

// What a script calls is part of the script's own cost.
void Worker::count_slot_usage(const CommandSpec& spec, std::span<const std::string_view> args, Slot slot,
                              uint64_t nanos, size_t reply_bytes, size_t log_mark) {
  if (script_ != nullptr || spec.keys.empty()) return;
  if (!commands::find_keys(spec, args, key_scratch_) || key_scratch_.empty()) return;
  const size_t replicated = log_batch_.size() - std::min(log_mark, log_batch_.size());
  stats_.slots.add(slot.value, {.nanos = nanos,
                                .bytes_in = resp::request_bytes(args),
                                .bytes_out = reply_bytes + replicated * node_.good_replicas()});
}

// As monitors see a client.
std::string Worker::monitored_name(const Connection& c) const {
  const std::string& path = config_->unixsocket;
  return !path.empty() && c.address == path + ":0" ? "unix:" + path : c.address;
}

void Worker::feed_monitors(std::string_view who, Database db, std::span<const std::string_view> args,
                           const CommandSpec& spec) {
  if (!is_shown_to_monitors(spec)) return;
  const int64_t micros = now_.time_since_epoch().count() * 1000;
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
  node_.feed_monitors(line);
}

}  // namespace guccho::runtime
