// Commands on keys of several slots, and commands that block.
#include <fmt/core.h>

#include <algorithm>
#include <map>

#include "node/base/random.h"
#include "node/commands/text.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/router/transactions/procedures.h"

namespace guccho::runtime::procedures {

namespace {

// A command that is cut into parts by its keys.
class Split {
 public:
  explicit Split(Job& job)
      : job_(job), step_(static_cast<size_t>(job.spec->key_step)), part_of_((job.args.size() - 1) / step_) {
    // An older shard takes one slot at a time.
    const RouteTable& routes = job.worker.routes();
    calls_.reserve(routes.shard_slots.size());
    parts_.reserve(routes.shard_slots.size());
    std::vector<std::optional<uint32_t>> of_node(routes.view->nodes.size());
    std::map<Slot, std::optional<uint32_t>> of_slot;
    for (size_t i = 0; i < part_of_.size(); ++i) {
      const Slot slot = key_slot(key(i));
      const cluster::NodeIndex owner = routes.view->slots->owner[slot.value];
      const bool by_slot = owner == cluster::kNoNode || routes.needs_one_slot[owner];
      assign(i, slot, by_slot ? of_slot[slot] : of_node[owner], by_slot ? Grain::kSlot : Grain::kNode);
    }
    write_requests(0);
  }

  std::span<Call> newest_calls() { return std::span(calls_).subspan(first_new_); }

  // Cuts the parts finer that a node could not take whole, since a slot moves. False: there are none.
  bool refine() {
    const size_t first = calls_.size();
    if (std::ranges::all_of(newest_calls(), &Call::ok)) return false;
    std::map<Slot, std::optional<uint32_t>> of_slot;
    std::map<std::string_view, std::optional<uint32_t>> of_key;
    for (size_t i = 0; i < part_of_.size(); ++i) {
      const Call& call = calls_[part_of_[i]];
      const Grain grain = parts_[part_of_[i]].grain;
      if (call.state != Call::State::kRefused && !(grain == Grain::kNode && call.reply.starts_with("-CROSSSLOT")))
        continue;
      --parts_[part_of_[i]].keys;
      const Slot slot = key_slot(key(i));
      grain == Grain::kNode ? assign(i, slot, of_slot[slot], Grain::kSlot)
                            : assign(i, slot, of_key[key(i)], Grain::kKey);
    }
    write_requests(first);
    return calls_.size() != first;
  }

  void answer() {
    const Call* failed = nullptr;
    size_t done = 0;
    int64_t sum = 0;
    for (size_t i = 0; i < calls_.size(); ++i) {
      if (parts_[i].keys == 0) continue;
      if (calls_[i].ok()) {
        done += parts_[i].keys;
        sum += resp::integer_of(calls_[i].reply);
      } else if (failed == nullptr || calls_[i].state == Call::State::kUnknown) {
        failed = &calls_[i];
      }
    }
    if (failed != nullptr) return answer_failure(*failed, done);
    if (job_.spec->fanout == commands::Fanout::kValues) return answer_values();
    job_.spec->fanout == commands::Fanout::kOk ? job_.answer("+OK\r\n") : job_.answer_integer(sum);
  }

 private:
  enum class Grain : uint8_t { kNode, kSlot, kKey };
  struct Part {
    Grain grain;
    size_t keys = 0;
  };

  std::string_view key(size_t i) const { return job_.args[1 + i * step_]; }

  // Argument `i` as it stands in the request, and as many behind it.
  std::string_view encoded(size_t i, size_t count) const {
    return {job_.args[i - 1].end() + 2, job_.args[i + count - 1].end() + 2};
  }

  void assign(size_t i, Slot slot, std::optional<uint32_t>& part, Grain grain) {
    if (!part) {
      part = static_cast<uint32_t>(calls_.size());
      calls_.push_back({.message = {.writes = job_.spec->has(commands::kWrite)},
                        .route = Route(slot),
                        .stops_at = grain == Grain::kKey ? "" : "-TRYAGAIN Multiple keys"});
      parts_.push_back({grain});
    }
    part_of_[i] = *part;
    ++parts_[*part].keys;
  }

  void write_requests(size_t first) {
    first_new_ = first;
    const std::string_view name = job_.args[0];
    for (size_t i = first; i < calls_.size(); ++i) {
      std::string& request = calls_[i].message.request;
      request.reserve((job_.request.size() / part_of_.size() + 1) * (parts_[i].keys + 1));
      fmt::format_to(std::back_inserter(request), "*{}\r\n${}\r\n{}\r\n", 1 + parts_[i].keys * step_, name.size(),
                     name);
    }
    for (size_t i = 0; i < part_of_.size(); ++i) {
      if (part_of_[i] >= first) calls_[part_of_[i]].message.request += encoded(1 + i * step_, step_);
    }
  }

  void answer_values() {
    if (calls_.size() == 1) return job_.answer(calls_.front());
    std::vector<resp::Elements> values;
    resp::Buffer reply;
    size_t bytes = 0;
    for (const Call& call : calls_) bytes += values.emplace_back(call.reply).rest().size();
    reply.reserve(bytes);
    resp::ReplyWriter(reply, job_.client->resp).array(part_of_.size());
    for (const uint32_t part : part_of_) reply.append(values[part].next());
    calls_.clear();
    job_.answer(reply.view());
  }

  void answer_failure(const Call& failed, size_t done) {
    if (done == 0 || !failed.message.writes) return job_.answer(failed);
    const bool was_sent = failed.state != Call::State::kNotDone;
    job_.fail(fmt::format("{}{}. It was done for {} of {} keys", job_.failure(failed),
                          was_sent ? ", at " + name_of(job_.view(), failed.node) : "", done, part_of_.size()));
  }

  Job& job_;
  const size_t step_;              // arguments for each key
  std::vector<uint32_t> part_of_;  // by key
  std::vector<Part> parts_;
  std::vector<Call> calls_;  // by part
  size_t first_new_ = 0;
};

// The timeout is the last argument, the first one of BLMPOP and BZMPOP, or what comes after BLOCK.
bool waits_for_ever(const commands::CommandSpec& spec, std::span<const std::string_view> args) {
  std::string_view timeout = args.back();
  if (spec.counts_keys()) timeout = args[1];
  if (spec.spanning == commands::Spanning::kStreams) {
    const auto word =
        std::ranges::find_if(args, [](std::string_view a) { return commands::equals_ignore_case("block", a); });
    timeout = args.end() - word < 2 ? "" : word[1];
  }
  return timeout.find_first_not_of("0.") == std::string_view::npos;
}

// After the connection of a blocking write broke: asks the primary's successor for the receipt (receipts.h).
// Without one the call becomes kNotDone.
Steps look_for_receipt(Job& job, Call& call, const std::string& receipt, Instant sent) {
  job.renew_deadline();
  const auto has_successor = [&] {
    const cluster::NodeView* owner = job.view().owner_of(job.slot);
    return owner != nullptr && owner->id != call.node;
  };
  while (!has_successor()) {
    if (job.is_overdue() || !job.interruption.empty()) co_return;
    co_await job.sleep();
  }
  const auto age = std::chrono::ceil<Millis>(job.upstreams.now() - sent) + job.worker.config().router_max_wait;
  const std::string within = std::to_string(std::min<int64_t>(age.count(), INT32_MAX));
  Call question{.message = {.request = encode({"CLUSTER", "ROUTER", "TAKEN", receipt, within})},
                .route = Route(job.slot),
                .purpose = Purpose::kQuestions};
  co_await job.at_owner(question);
  if (question.ok() && resp::integer_of(question.reply) == 0) call.state = Call::State::kNotDone;
}

}  // namespace

Steps pin_stream_positions(Job& job, bool& failed) {
  if (job.spec->spanning != commands::Spanning::kStreams || job.spec->has(commands::kWrite)) co_return;
  std::vector<commands::KeyPosition> keys;
  if (!commands::find_keys(*job.spec, job.args, keys) || keys.empty()) co_return;
  const size_t first_key = keys.front().index;
  const auto is_block = [](std::string_view word) { return commands::equals_ignore_case("block", word); };
  if (first_key + 2 * keys.size() != job.args.size()) co_return;
  if (std::ranges::none_of(std::span(job.args).first(first_key), is_block)) co_return;
  std::vector<size_t> positions;
  std::vector<Call> calls;
  for (size_t at = first_key + keys.size(); at < job.args.size(); ++at) {
    if (job.args[at] != "$" && job.args[at] != "+") continue;
    const std::string_view key = job.args[at - keys.size()];
    positions.push_back(at);
    calls.push_back(
        {.message = {.request = encode({"XREVRANGE", key, "+", "-", "COUNT", "1"})}, .route = Route(key_slot(key))});
  }
  if (calls.empty()) co_return;
  co_await job.at_owners(calls);
  std::vector<std::string_view> args = job.args;
  for (size_t i = 0; i < calls.size(); ++i) {
    failed = calls[i].state != Call::State::kDone;
    if (failed) co_return job.answer(calls[i]);
    if (!calls[i].ok()) continue;  // XREAD gives its own error
    resp::Elements entries(calls[i].reply);
    if (entries.left() == 0) {
      args[positions[i]] = "0-0";
    } else if (args[positions[i]] == "$") {
      args[positions[i]] = resp::text_of(resp::Elements(entries.next()).next());
    }
  }
  job.request = encode(args);
  job.args = decode(job.request);
}

Steps whole(Job& job, Coordinator& coordinator) {
  if (job.uses.script_inspector.begins_with_locks(*job.spec, job.args)) co_return co_await across(job, coordinator);
  Call call = job.call_of_command(job.slot);
  co_await job.at_owner(call);
  if (call.keys_apart && may_span_primaries(job.worker)) co_return co_await across(job, coordinator);
  job.answer(call);
}

Steps each_key(Job& job) {
  if ((job.args.size() - 1) % static_cast<size_t>(job.spec->key_step) != 0) {
    co_return job.fail(fmt::format("ERR wrong number of arguments for '{}' command", job.spec->name));
  }
  Split split(job);
  do {
    co_await job.at_owners(split.newest_calls());
  } while (split.refine());
  split.answer();
}

// It follows its slot, and its timeout begins again then.
Steps blocking(Job& job, Coordinator& coordinator) {
  bool failed = false;
  co_await pin_stream_positions(job, failed);
  if (failed) co_return;
  job.jobs.count_as_blocked(job);
  if (job.client->socket.client_closed()) job.uses.connections.schedule(*job.client);  // which ends the wait
  job.endless = waits_for_ever(*job.spec, job.args);
  Call call = job.call_of_command(job.slot);
  call.alone = true;
  const std::string receipt = std::to_string(job.jobs.random().below(UINT32_MAX) + 1);
  if (call.message.writes && !job.worker.routes().has_older && !job.upstreams.retries_writes())
    call.preface = encode({"CLUSTER", "ROUTER", "RECEIPT", receipt});
  for (;;) {
    const Instant sent = job.upstreams.now();
    co_await job.at_owner(call);
    if (call.keys_apart && may_span_primaries(job.worker) && job.interruption.empty())
      co_return co_await blocking_across(job, coordinator);
    if (call.state != Call::State::kUnknown || !job.interruption.empty()) co_return job.answer(call);
    if (!call.preface.empty() && call.lease->upstream().is_marked())
      co_await look_for_receipt(job, call, receipt, sent);
    if (call.state != Call::State::kNotDone) break;
    call.route.forget_redirections();
  }
  const cluster::NodeView* node = job.view().find(call.node);
  const bool lives = node != nullptr && node->is_primary() && is_reachable(*node);
  job.fail(fmt::format("UNCERTAIN {} while the command waited; an element may have been taken and lost",
                       lives ? "the connection to the primary broke" : "the primary failed"));
}

}  // namespace guccho::runtime::procedures
