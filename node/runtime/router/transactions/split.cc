// One part for each owner, and one reply from theirs.
#include "node/runtime/router/transactions/split.h"

#include <fmt/core.h>

#include <algorithm>
#include <map>

#include "node/resp/reply_reader.h"

namespace guccho::runtime {

Split::Split(Job& job, const JobCommand& command, bool only_looks)
    : job_(job),
      spec_(*command.spec),
      only_looks_(only_looks),
      request_bytes_(command.request.size()),
      args_(command.args),
      step_(static_cast<size_t>(spec_.key_step)),
      part_of_((args_.size() - 1 - spec_.shared_arguments()) / step_) {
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

bool Split::refine() {
  const size_t first = calls_.size();
  if (std::ranges::all_of(newest_calls(), &Call::ok)) return false;
  std::map<Slot, std::optional<uint32_t>> of_slot;
  std::map<std::string_view, std::optional<uint32_t>> of_key;
  for (size_t i = 0; i < part_of_.size(); ++i) {
    const Call& call = calls_[part_of_[i]];
    const Grain grain = parts_[part_of_[i]].grain;
    if (call.state != Call::State::kRefused && !(grain == Grain::kNode && is_cross_slot(call.fault))) continue;
    --parts_[part_of_[i]].keys;
    const Slot slot = key_slot(key(i));
    grain == Grain::kNode ? assign(i, slot, of_slot[slot], Grain::kSlot) : assign(i, slot, of_key[key(i)], Grain::kKey);
  }
  write_requests(first);
  return calls_.size() != first;
}

void Split::answer() {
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
  if (spec_.fanout == commands::Fanout::kValues) return answer_values();
  spec_.fanout == commands::Fanout::kOk ? job_.answer("+OK\r\n") : job_.answer_integer(sum);
}

void Split::assign(size_t i, Slot slot, std::optional<uint32_t>& part, Grain grain) {
  if (!part) {
    part = static_cast<uint32_t>(calls_.size());
    calls_.push_back({.message = {.writes = spec_.has(commands::kWrite) && !only_looks_},
                      .route = Route(slot),
                      .stops_at = grain == Grain::kKey ? Fault::kNone : Fault::kKeysMoving});
    parts_.push_back({grain});
  }
  part_of_[i] = *part;
  ++parts_[*part].keys;
}

void Split::write_requests(size_t first) {
  first_new_ = first;
  const std::string_view name = only_looks_ ? "EXISTS" : args_[0];
  const size_t shared = spec_.shared_arguments();
  for (size_t i = first; i < calls_.size(); ++i) {
    std::string& request = calls_[i].message.request;
    request.reserve((request_bytes_ / part_of_.size() + 1) * (parts_[i].keys + 1));
    request += fmt::format("*{}\r\n${}\r\n", 1 + parts_[i].keys * step_ + shared, name.size());
    request.append(name).append("\r\n");
  }
  for (size_t i = 0; i < part_of_.size(); ++i) {
    if (part_of_[i] >= first) calls_[part_of_[i]].message.request += encoded(1 + i * step_, step_);
  }
  for (Call& call : newest_calls()) call.message.request += encoded(args_.size() - shared, shared);
}

void Split::answer_values() {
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

void Split::answer_failure(const Call& failed, size_t done) {
  if (done == 0 || !failed.message.writes) return job_.answer(failed);
  const bool was_sent = failed.state != Call::State::kNotDone;
  job_.fail(fmt::format("{}{}. It was done for {} of {} keys", job_.failure(failed),
                        was_sent ? ", at " + name_of(job_.view(), failed.node) : "", done, part_of_.size()));
}

}  // namespace guccho::runtime
