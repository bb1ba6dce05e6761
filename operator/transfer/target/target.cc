// Setting marks, and deciding whether that may be done.
#include "operator/transfer/target/target.h"

#include <fmt/format.h>

#include <algorithm>

#include "node/base/crc.h"
#include "node/base/random.h"
#include "node/resp/reply_reader.h"

namespace guccho::transfer {

using State = IntakeMark::State;

Result<Target> Target::open(Cluster& cluster, Attempt& attempt) {
  const Result<Topology> topology = cluster.topology(attempt.stop());
  if (!topology) return error_of(topology);
  Target out(attempt);
  for (const Member& member : topology->members) {
    if (!member.is_primary || (member.has_failed && member.slots.empty())) continue;
    Result<Connection> node = cluster.connect(member, attempt.stop());
    if (!node) return error_of(node);
    Result<Shard> shard = shard_of(member, node->call({"CLUSTER", "INTAKE", "GET"}));
    if (!shard) return is_reply(shard.error(), "ERR") ? attempt.give_up(shard.error().text) : error_of(shard);
    out.shards_.push_back(std::move(*shard));
    out.nodes_.push_back(std::move(*node));
    out.replicas_.push_back(std::ranges::count_if(
        topology->members, [&](const Member& other) { return other.primary == member.id && !other.has_failed; }));
  }
  if (const Status divided = check_division(out.shards_); !divided) return error_of(divided);
  return out;
}

bool Target::has(State state) const {
  return std::ranges::any_of(shards_, [&](const Shard& shard) { return shard.mark.state == state; });
}

uint64_t Target::keys() const {
  uint64_t sum = 0;
  for (const Shard& shard : shards_) sum += shard.keys;
  return sum;
}

Status Target::ask_all(Words request) {
  for (size_t i = 0; i < shards_.size(); ++i) {
    Result<Shard> now = shard_of(shards_[i].primary, nodes_[i].call(request));
    if (!now) return error_of(now);
    if (now->slots != shards_[i].slots) return fail(nodes_[i].name() + " has other slots by now");
    shards_[i] = std::move(*now);
  }
  return {};
}

Status Target::set_mark(size_t shard, const IntakeMark& mark, bool if_empty) {
  const std::string expected = shards_[shard].mark.str();
  const auto reply = if_empty ? nodes_[shard].call({"CLUSTER", "INTAKEMARK", expected, mark.str(), "EMPTY"})
                              : nodes_[shard].call({"CLUSTER", "INTAKEMARK", expected, mark.str()});
  if (!reply) return is_reply(reply.error(), "ERR") ? attempt_->give_up(reply.error().text) : error_of(reply);
  shards_[shard].mark = mark;
  return {};
}

Status Target::set_states(const std::function<State(const Shard&)>& state_of) {
  for (size_t i = 0; i < shards_.size(); ++i) {
    IntakeMark mark = shards_[i].mark;
    mark.state = state_of(shards_[i]);
    if (!mark.is_set()) mark = {};
    if (Status set = mark == shards_[i].mark ? Status() : set_mark(i, mark); !set) return set;
  }
  return {};
}

Result<int64_t> Target::wait_for_replicas(Millis longest) {
  for (size_t i = 0; i < shards_.size(); ++i) {
    const Status sent = nodes_[i].send({"WAIT", std::to_string(replicas_[i]), std::to_string(longest.count())});
    if (!sent) return error_of(sent);
  }
  int64_t late = 0;
  for (size_t i = 0; i < shards_.size(); ++i) {
    const Result<std::string_view> count = nodes_[i].reply();
    if (!count) return error_of(count);
    late += std::max<int64_t>(replicas_[i] - resp::integer_of(*count), 0);
  }
  return late;
}

Status Target::release() {
  constexpr Millis kForReplicas{1000};  // writers wait meanwhile
  // No program has run 0, so an import that still lives is locked out.
  for (size_t i = 0; i < shards_.size(); ++i) {
    if (!shards_[i].mark.is_set()) continue;
    if (Status set = set_mark(i, {.state = State::kComplete, .source = shards_[i].mark.source}); !set) return set;
  }
  if (Status cleared = set_states([](const Shard&) { return State::kNone; }); !cleared) return cleared;
  const Result<int64_t> late = wait_for_replicas(kForReplicas);
  if (late && *late != 0) attempt_->progress().say(fmt::format("{} replicas are not in sync yet", *late));
  // A restart would otherwise bring back a file with the mark.
  for (size_t i = 0; i < shards_.size(); ++i) {
    const auto saved = shards_[i].number("snapshots") == 1 ? nodes_[i].call({"BGSAVE", "SCHEDULE"}) : "";
    if (!saved) attempt_->progress().say("no new snapshot file yet: " + saved.error().text);
  }
  return status_of(late);
}

Claim::Claim(std::string_view source, State state, bool replaces)
    : source_(crc64(0, source)), state_(state), replaces_(replaces) {}

Status Claim::check(const Target& target) const {
  const bool is_first = runs_.empty();
  if (is_first && replaces_) return {};
  const std::vector<Shard>& shards = target.shards();
  const bool has_ours = std::ranges::any_of(shards, [&](const Shard& shard) { return is_ours(shard.mark); });
  for (const Shard& shard : shards) {
    const IntakeMark& mark = shard.mark;
    const bool awaits = shard.number("awaits") == 1;
    if (!is_first && ((mark.state == State::kComplete && mark.run == 0) || (!has_ours && !awaits))) {
      return fail("the cluster has taken over, or it has lost all its data");
    }
    if (!is_first && mark.is_set() && !runs_.contains(mark.run)) return fail("another program fills the cluster now");
    if (is_first && mark.is_set() && !mark.is_partial() && !is_ours(mark)) {
      return fail("the cluster is a copy of another source. --replace deletes that copy");
    }
    // Beside our own marks, the keys of a shard without one came with slots that moved there.
    if (!mark.is_set() && shard.keys != 0 && !(has_ours && (!is_first || awaits))) {
      return fail(fmt::format("the cluster has {} keys. --replace deletes them", target.keys()));
    }
  }
  return {};
}

Status Claim::renew(Target& target, Attempt& attempt) {
  constexpr Millis kForReplicas{2000};
  if (const Status allowed = check(target); !allowed) return attempt.give_up(allowed.error().text);
  const uint64_t run = random_seed() | 1;
  const std::vector<Shard> before = target.shards();
  // Marked shards go first: if a takeover has begun meanwhile, one of them refuses.
  for (const bool marked : {true, false}) {
    for (size_t i = 0; i < before.size(); ++i) {
      const IntakeMark& old = before[i].mark;
      if (old.is_set() != marked) continue;
      const bool stays_whole = is_ours(old) && (old.state == State::kFollowing || old.state == State::kHalted);
      const IntakeMark mark{.state = stays_whole ? old.state : state_, .run = run, .source = source_};
      const Status set = target.set_mark(i, mark, !marked && !replaces_ && before[i].keys == 0);
      if (!set && !is_reply(set.error(), "")) runs_.insert(run);  // it may have taken effect
      if (!set) return set;
      runs_.insert(run);
      for (const Shard& shard : before) runs_.insert(shard.mark.run);
    }
  }
  return status_of(target.wait_for_replicas(kForReplicas));
}

Status check_room(const std::vector<Shard>& shards, const std::vector<const Census*>& counts) {
  for (const Shard& shard : shards) {
    const std::string name = shard.primary.address.str();
    uint64_t bytes = 0;
    for (const Census* count : counts) {
      bytes += count->least_bytes(shard.slots);
      if (count->databases() <= shard.number("databases")) continue;
      return fail(fmt::format("there are keys in database {}, and {} has only {} databases", count->databases() - 1,
                              name, shard.number("databases")));
    }
    const auto room = static_cast<uint64_t>(shard.number("room"));
    if (room != 0 && bytes > room) {
      return fail(fmt::format("the cluster is too small: {} would get at least {} bytes, and has room for {}", name,
                              bytes, room));
    }
  }
  return {};
}

}  // namespace guccho::transfer
