// After a failure it connects anew, and repeats the keys that have no reply.
#include "operator/transfer/merge/key_pipelines.h"

#include <map>

#include "operator/transfer/target/feed.h"
#include "operator/transfer/target/target.h"

namespace guccho::transfer {

Status KeyPipelines::connect(Attempt& attempt) {
  const Result<Target> target = Target::open(cluster_, attempt);
  if (!target) return error_of(target);
  std::vector<Lane> lanes;
  for (const Shard& shard : target->shards()) {
    if (shard.mark.is_set() || shard.number("awaits") == 1)
      return attempt.give_up("the cluster takes no writes, since a restore or an import has not ended");
    Result<Connection> node = cluster_.connect(shard.primary, run_.stop);
    const Result<std::string_view> replicas = node ? node->call({"WAIT", "0", "1"}) : error_of(node);
    if (!replicas) return error_of(replicas);
    const int64_t count = resp::integer_of(*replicas);
    lanes.push_back({std::move(*node), count});
  }
  shards_ = target->shards();
  lanes_ = std::move(lanes);
  return {};
}

// The keys are of one database. Its SELECT is answered first, so that a refusal cannot send them to another one.
Status KeyPipelines::send_requests(Lane& lane, const Keys& keys, const Exchange& exchange) {
  constexpr size_t kSentAtOnce = size_t{128} << 10;
  Status status = status_of(lane.node.call({"SELECT", std::to_string(keys.front()->facts.db)}));
  std::string out;
  const TakeBytes write = [&](std::string_view bytes) {
    out += bytes;
    return out.size() < kSentAtOnce ? Status() : lane.node.write(std::exchange(out, {}));
  };
  for (const Payload* key : keys) status = status ? exchange.request(*key, write) : status;
  if (status) status = lane.node.write(out);
  return status && exchange.writes ? lane.node.send({"WAIT", std::to_string(lane.replicas), "2000"}) : status;
}

Status KeyPipelines::take_replies(Lane& lane, Keys& keys, const Exchange& exchange, Attempt& attempt) {
  std::vector<Result<std::string>> replies;
  for (size_t i = 0; i < keys.size() + (exchange.writes ? 1 : 0); ++i) {
    const Result<std::string_view> reply = lane.node.reply();
    if (!reply && (lane.node.is_broken() || i == keys.size())) return error_of(reply);
    if (i == keys.size()) lane.replicas = resp::integer_of(*reply);
    replies.push_back(reply ? Result<std::string>(*reply) : error_of(reply));
  }
  Status passing;
  Status lasting;
  for (size_t i = 0; const Payload* key : std::exchange(keys, {})) {
    const Result<std::string>& reply = replies[i++];
    if (!reply && is_passing_refusal(reply.error())) {
      keys.push_back(key);
      passing = error_of(reply);
    } else if (Status taken = exchange.reply(*key, reply ? Result<std::string_view>(*reply) : error_of(reply));
               !taken) {
      lasting = fail(taken.error().text + ", for the key " + quoted_key(key->key));
    }
  }
  return lasting ? passing : attempt.give_up_unless(lasting);
}

size_t KeyPipelines::lane_of(const Payload& payload) const {
  const auto owns = [slot = key_slot(payload.key)](const Shard& shard) { return shard.slots.contains(slot); };
  return static_cast<size_t>(std::ranges::find_if(shards_, owns) - shards_.begin());
}

Status KeyPipelines::ask_owner(const Payload& payload, const std::function<Status(Connection&)>& work) {
  return repeat(run_, [&](Attempt& attempt) {
    if (Status connected = lanes_.empty() ? connect(attempt) : Status(); !connected) return connected;
    Connection& node = lanes_[lane_of(payload)].node;
    Status status = status_of(node.call({"SELECT", std::to_string(payload.facts.db)}));
    if (status) status = work(node);
    if (status) return status;
    const bool may_pass = node.is_broken() || is_passing_refusal(status.error());
    lanes_.clear();
    return may_pass ? status : attempt.give_up_unless(status);
  });
}

Status KeyPipelines::try_keys(Keys& keys, const Exchange& exchange, Attempt& attempt) {
  if (Status connected = lanes_.empty() ? connect(attempt) : Status(); !connected) return connected;
  std::map<size_t, Keys> by_lane;
  for (const Payload* key : std::exchange(keys, {})) by_lane[lane_of(*key)].push_back(key);
  std::map<size_t, Status> sent;
  for (const auto& [lane, own] : by_lane) sent[lane] = send_requests(lanes_[lane], own, exchange);
  Status status;
  for (auto& [lane, own] : by_lane) {
    const bool was_given_up = attempt.is_given_up();
    const Status taken = sent[lane] ? take_replies(lanes_[lane], own, exchange, attempt) : sent[lane];
    if (!taken && !was_given_up) status = taken;
    keys.insert(keys.end(), own.begin(), own.end());
  }
  if (!status) lanes_.clear();
  return status;
}

Status KeyPipelines::send(const std::vector<Payload>& batch, const Exchange& exchange) {
  if (run_.stop.stop_requested()) return fail(std::string(kStopped));
  std::map<uint64_t, Keys> by_database;
  for (const Payload& payload : batch) by_database[payload.facts.db].push_back(&payload);
  for (auto& each : by_database) {
    if (Status sent = repeat(run_, [&](Attempt& attempt) { return try_keys(each.second, exchange, attempt); }); !sent)
      return sent;
  }
  if (exchange.is_progress) run_.progress.add(batch.size());
  return {};
}

}  // namespace guccho::transfer
