// MGET, MSET, DEL and their kin. Writes to several primaries take locks, and reads only when a commit came between.
#include <fmt/core.h>

#include <algorithm>
#include <map>

#include "node/base/clock.h"
#include "node/locks/commit_times.h"
#include "node/resp/reply_reader.h"
#include "node/runtime/router/transactions/procedures.h"
#include "node/runtime/router/transactions/span_commands.h"

namespace guccho::runtime::procedures {

namespace {

// A command that is cut into parts by its keys.
class Split {
 public:
  explicit Split(Job& job)
      : job_(job),
        step_(static_cast<size_t>(job.spec->key_step)),
        part_of_((job.args.size() - 1 - job.spec->shared_arguments()) / step_) {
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
    const size_t shared = job_.spec->shared_arguments();
    for (size_t i = first; i < calls_.size(); ++i) {
      std::string& request = calls_[i].message.request;
      request.reserve((job_.request.size() / part_of_.size() + 1) * (parts_[i].keys + 1));
      request += fmt::format("*{}\r\n${}\r\n", 1 + parts_[i].keys * step_ + shared, name.size());
      request.append(name).append("\r\n");
    }
    for (size_t i = 0; i < part_of_.size(); ++i) {
      if (part_of_[i] >= first) calls_[part_of_[i]].message.request += encoded(1 + i * step_, step_);
    }
    for (Call& call : newest_calls()) call.message.request += encoded(job_.args.size() - shared, shared);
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

bool has_several_owners(const Job& job) {
  const auto& owners = job.view().slots->owner;
  for (size_t i = 1; i < job.args.size(); i += static_cast<size_t>(job.spec->key_step)) {
    if (owners[key_slot(job.args[i]).value] != owners[job.slot.value]) return true;
  }
  return false;
}

// Removes the age of a commit from the reply (Session::wants_ages).
std::optional<Micros> take_commit_age(Call& call) {
  if (!call.reply.starts_with('%')) return std::nullopt;
  resp::Elements pair(call.reply.replace(0, 2, "*2"));
  const Micros age(resp::integer_of(pair.next()));
  call.reply.erase(0, call.reply.size() - pair.rest().size());
  return age;
}

// It answers, unless the command needs locks.
Steps try_without_locks(Job& job) {
  constexpr int kMostReads = 2;
  if (job.spec->has(commands::kWrite) && has_several_owners(job)) co_return;
  for (int reads = 0; reads < kMostReads; ++reads) {
    Split split(job);
    const std::span<Call> calls = split.newest_calls();
    if (calls.size() > 1 && job.spec->has(commands::kWrite)) co_return;  // slots without an owner
    for (Call& call : calls) call.purpose = calls.size() > 1 ? Purpose::kAgedReads : Purpose::kCommands;
    const Instant began = job.upstreams.now();
    co_await job.at_owners(calls);
    const auto duration = std::chrono::ceil<Micros>(monotonic_now() - began);
    bool is_isolated = true;
    for (Call& call : calls) is_isolated &= locks::CommitTimes::precedes_read(take_commit_age(call), duration);
    if (split.refine()) co_return;
    if (is_isolated || calls.size() == 1 || !std::ranges::all_of(calls, &Call::ok)) co_return split.answer();
  }
}

// It answers, unless the slots cannot be locked.
Steps try_with_locks(Job& job, Coordinator& coordinator) {
  job.worker.stats().router_spans.add();
  std::string reply;
  const SpanCommand command(*job.spec, job.args, reply);
  Span span(job, coordinator.fibers);
  span.has_fallback = true;
  span.need(*job.spec, job.args);
  const Span::Body body = [&command](Span& its_span) { return run_in_span(its_span, command); };
  co_await coordinator.groups.run(span, body);
  if (!span.is_good() && span.failure().starts_with("OOM") && job.spec->deletes_keys()) {
    const Span::Body deferred = [&command](Span& its_span) { return spanning::delete_at_commit(its_span, command); };
    co_await span.run(deferred);
  }
  if (!span.cannot_lock()) span.is_good() ? job.answer(reply) : job.fail(span.failure());
}

}  // namespace

Steps each_key(Job& job, Coordinator& coordinator) {
  if ((job.args.size() - 1) % static_cast<size_t>(job.spec->key_step) != 0) {
    co_return job.fail(fmt::format("ERR wrong number of arguments for '{}' command", job.spec->name));
  }
  if (isolates_commands(job.worker)) {
    co_await try_without_locks(job);
    if (job.client != nullptr) co_await try_with_locks(job, coordinator);
    if (job.client == nullptr) co_return;
  }
  Split split(job);
  do {
    co_await job.at_owners(split.newest_calls());
  } while (split.refine());
  split.answer();
}

}  // namespace guccho::runtime::procedures
