// Setting marks, and deciding whether that may be done.
#include "operator/transfer/target/target.h"

#include <fmt/format.h>

#include <algorithm>

#include "node/base/clock.h"
#include "node/base/crc.h"
#include "node/base/random.h"
#include "node/resp/reply_reader.h"

namespace guccho::transfer {

using State = IntakeMark::State;

Result<Target> Target::open(Cluster& cluster, Attempt& attempt) {
  const Result<Topology> topology = cluster.topology(attempt.stop());
  if (!topology) return error_of(topology);
  Target out(cluster, attempt);
  for (const ListedNode& member : topology->members) {
    if (!member.is_primary || (member.has_failed && member.slots.empty())) continue;
    Result<Connection> node = cluster.connect(member, attempt.stop());
    if (!node) return error_of(node);
    if (const Status known = check_release(*node); !known) return attempt.give_up(known.error().text);
    Result<Shard> shard = shard_of(member, node->call({"CLUSTER", "INTAKE", "GET"}));
    if (!shard) return is_reply(shard.error(), "ERR") ? attempt.give_up(shard.error().text) : error_of(shard);
    out.shards_.push_back(std::move(*shard));
    out.nodes_.push_back(std::move(*node));
    out.used_.push_back(monotonic_now());
    out.replicas_.push_back(std::ranges::count_if(
        topology->members, [&](const ListedNode& other) { return other.primary == member.id && !other.has_failed; }));
  }
  if (const Status divided = check_division(out.shards_); !divided) return error_of(divided);
  return out;
}

// A node with a `timeout` closes an idle connection after a second at the earliest.
Connection& Target::awake(size_t shard) {
  constexpr Millis kSafelyIdle{500};
  Connection& node = nodes_[shard];
  const Instant now = monotonic_now();
  if (now - std::exchange(used_[shard], now) < kSafelyIdle || node.is_broken()) return node;
  if (node.call({"PING"}) || !node.is_broken()) return node;
  if (Result<Connection> fresh = cluster_->connect(shards_[shard].primary, attempt_->stop())) node = std::move(*fresh);
  return node;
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
    Result<Shard> now = shard_of(shards_[i].primary, call(i, request));
    if (!now) return error_of(now);
    if (now->slots != shards_[i].slots) return fail(nodes_[i].name() + " has other slots by now");
    shards_[i] = std::move(*now);
  }
  return {};
}

Status Target::set_mark(size_t shard, const IntakeMark& mark, bool if_empty) {
  const std::string expected = shards_[shard].mark.str();
  const auto reply = if_empty ? call(shard, {"CLUSTER", "INTAKEMARK", expected, mark.str(), "EMPTY"})
                              : call(shard, {"CLUSTER", "INTAKEMARK", expected, mark.str()});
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
    const Status sent = awake(i).send({"WAIT", std::to_string(replicas_[i]), std::to_string(longest.count())});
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
    const auto saved = shards_[i].number("snapshots") == 1 ? call(i, {"BGSAVE", "SCHEDULE"}) : "";
    if (!saved) attempt_->progress().say("no new snapshot file yet: " + saved.error().text);
  }
  return status_of(late);
}

Claim::Claim(std::string_view source, State state, bool replaces)
    : claimant_{.source = crc64(0, source), .replaces = replaces}, state_(state) {}

Status Claim::renew(Target& target, Attempt& attempt) {
  const Status marked = mark_all(target, attempt);
  return marked ? status_of(target.wait_for_replicas(kForReplicas)) : marked;
}

Status Claim::mark_all(Target& target, Attempt& attempt) {
  if (const Status allowed = check(target); !allowed) return attempt.give_up(allowed.error().text);
  const uint64_t run = random_seed() | 1;
  const std::vector<Shard> before = target.shards();
  if (!is_made()) unclaimed_ = before;
  // Marked shards go first: if a takeover has begun meanwhile, one of them refuses.
  for (const bool marked : {true, false}) {
    for (size_t i = 0; i < before.size(); ++i) {
      const IntakeMark& old = before[i].mark;
      if (old.is_set() != marked) continue;
      const bool stays_whole = is_ours(old) && (old.state == State::kFollowing || old.state == State::kHalted);
      const bool is_reopened = is_ours(old) && old.state == State::kComplete && state_ == State::kCopying;
      const State state = stays_whole ? old.state : is_reopened ? State::kFollowing : state_;
      const IntakeMark mark{.state = state, .run = run, .source = claimant_.source};
      const Status set = target.set_mark(i, mark, !marked && !claimant_.replaces && before[i].keys == 0);
      if (!set && !is_reply(set.error(), "")) claimant_.runs.insert(run);  // it may have taken effect
      if (!set) return set;
      claimant_.runs.insert(run);
      for (const Shard& shard : before) claimant_.runs.insert(shard.mark.run);
    }
  }
  return {};
}

Status Claim::withdraw(Target& target) const {
  for (size_t i = 0; i < target.shards().size(); ++i) {
    const Shard& shard = target.shards()[i];
    const auto found = std::ranges::find(unclaimed_, shard.slots, &Shard::slots);
    if (found == unclaimed_.end() || shard.mark.state != state_ || !claimant_.runs.contains(shard.mark.run)) continue;
    // Such a shard served nothing before either.
    if (found->mark.is_partial() || (!found->mark.is_set() && found->number("awaits") == 1)) continue;
    if (Status set = target.set_mark(i, found->mark); !set) return set;
  }
  return {};
}

}  // namespace guccho::transfer
