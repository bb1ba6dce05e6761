// In a large cluster, regular heartbeats pass only within a shard and with the voters. A node tells all others when its
// own facts change, and digests show whether it has missed such news. See docs/internals/flat-bus.md.
#include <algorithm>
#include <string_view>
#include <utility>

#include "node/cluster/electorate.h"
#include "node/cluster/rules.h"
#include "node/cluster/voter_choice.h"

namespace guccho::cluster {
namespace {

constexpr Millis kShortestReconnectPause{100};  // Redis tries ten times a second
constexpr Millis kLongestReconnectPause{1000};
// The failure of a zone makes hundreds of suspicions at once.
constexpr Millis kNewsPause{10};
// These bound the rates of attempts to connect and of sweeps by the cluster's size.
constexpr Millis kTimePerDial{10};
constexpr Millis kTimePerSweptNode{20};
constexpr Millis kLongestTimeout{15'000};  // the default node timeout of Redis
constexpr int kRoundTripsAwaited = 16;
constexpr int kRoundTripsPerRepeat = 8;
constexpr Millis kLongestForming{120'000};  // from the first slots on

// FNV-1a.
class Hash {
 public:
  Hash& add(uint64_t number) {
    value_ = (value_ ^ number) * 0x100000001b3ULL;
    return *this;
  }
  Hash& add(std::string_view text) {
    for (const char letter : text) add(static_cast<uint8_t>(letter));
    return add(text.size());
  }
  uint64_t value() const { return value_ ^ (value_ >> 32); }

 private:
  uint64_t value_ = 0xcbf29ce484222325ULL;
};

Hash hash_of_name(const Node& n) {
  return Hash().add(n.id.view().substr(0, 16));
}

// The facts on which all nodes agree once each has heard this one. A failed node cannot be asked for them.
Hash hash_of_state(const Core& c, const Node& n) {
  Hash hash = hash_of_name(n);
  if (n.failed()) return hash;
  if (n.is_primary()) return hash.add(n.config_epoch.value).add(n.slot_count);
  // CLUSTER SLOTS lists only replicas that have an offset.
  const ReplOffset offset = &n == c.self ? c.replication.offset : n.offset;
  return hash.add(n.primary != nullptr ? n.primary->id.view() : "").add(offset.value != 0 ? 1 : 0);
}

uint64_t hash_of_own_facts(const Core& c) {
  const Node& self = *c.self;
  Hash hash = hash_of_state(c, self);
  hash.add(self.flags & bus::kFlagNoFailover).add(self.shard_id.view()).add(self.hostname).add(self.zone);
  return hash.add(self.client.ipv4).add(self.client.ipv6).add(self.client.port).add(self.client.tls_port).value();
}

// Each of these waits for the word of nodes that may be neither voters nor in this shard.
bool has_unusual_work(Core& c) {
  const MoveState& m = c.moves;
  const bool moves_slots = !m.migrating.empty() || !m.importing.empty() || !m.leaving.slots.empty() ||
                           !m.receiving.slots.empty() || !c.own.arrival.from.is_null() || !c.own.claims.empty();
  const bool is_joining = c.rival.heard && c.now - *c.rival.heard < kRivalForgotten;
  const bool lacks_voters = c.slots.assigned() == kSlotCount && no_automatic_failover(c);
  const bool doubts_voters = c.voters.unsure() || lacks_voters || is_joining || !c.own.votes.empty();
  // After each move, some nodes hear the old owner a moment before the new one.
  const bool misses_owner = std::ranges::any_of(
      c.slots.unclaimed(), [&c](const auto& slot) { return c.now - slot.second.since > peer_timeout(c); });
  return moves_slots || doubts_voters || !c.loaded || c.awaiting.active || misses_owner || !m.spare.empty();
}

bool is_near(Core& c, const Node& n) {
  return is_voter(c, *c.self) || is_voter(c, n) || are_of_one_shard(*c.self, n);
}

// Pings all nodes, since this node does not know whose news it has missed.
void sweep(Core& c) {
  if (c.now < c.flat.next_sweep) return;
  c.flat.next_sweep =
      c.now + std::max({2 * c.config.node_timeout, peer_timeout(c) / 2, kTimePerSweptNode * std::ssize(c.nodes)});
  c.log(LogLevel::kVerbose, "This node may have missed news: asking all nodes.");
  for (Node* n : c.nodes) {
    if (n != c.self && !n->is_watched && !n->ping_sent) send_ping(c, *n);
  }
}

// Both nodes get the same news within a node timeout, and make their digests with their next views.
void compare_state(Core& c, Node& voter) {
  if (!voter.digests || voter.digests->state == c.flat.digests.state) return voter.differs_since.reset();
  if (!voter.differs_since) voter.differs_since = c.now;
  if (c.now - *voter.differs_since > peer_timeout(c) + c.config.view_refresh + c.pace()) sweep(c);
}

bool is_very_large(const Core& c) {
  return c.flat.is_on && c.nodes.size() > kMostClassicVoters;
}

bool has_formed(Core& c) {
  const auto has_role = [](const Node* n) { return !n->is_primary() || n->owns_slots(); };
  const bool will_choose = has_place(*c.self) && !c.config.classic_voters && voter_count(c) > kMostClassicVoters;
  return c.slots.assigned() == kSlotCount && !will_choose && !c.voters.list().joint &&
         std::ranges::all_of(c.nodes, has_role);
}

// While a cluster forms, each node connects to all others and tells them each change, and all primaries vote.
void review_forming(Core& c) {
  if (is_very_large(c) && c.slots.assigned() == 0) {
    c.flat.forming_until = c.now + kLongestForming;
  } else if (c.flat.forming_until && (c.now >= *c.flat.forming_until || !is_very_large(c) || has_formed(c))) {
    c.flat.forming_until.reset();
    c.nodes.touch_all();
  }
}

}  // namespace

// When all answers are late, the machines are overloaded, and suspicions and new links would keep them so.
Millis peer_timeout(const Core& c) {
  const Millis timeout = c.config.node_timeout;
  if (!is_very_large(c) || timeout >= kLongestTimeout) return timeout;
  if (c.flat.forming_until) return kLongestTimeout;
  return std::clamp(std::chrono::ceil<Millis>(kRoundTripsAwaited * c.round_trip), timeout, kLongestTimeout);
}

// Each request and each answer may carry a ledger. Repeats that overtake the answers would keep the voters overloaded.
Micros repeat_period(const Core& c, Millis shortest) {
  if (!c.flat.is_on) return shortest;
  return std::max<Micros>(shortest, std::min<Micros>(kRoundTripsPerRepeat * c.round_trip, peer_timeout(c)));
}

// A primary that is cut off must stop serving by the time at which the voters may replace it.
Millis silence_timeout(Core& c, const Node& n) {
  const bool guards_writes = !c.flat.forming_until && slot_primary(*c.self) && is_voter(c, n);
  return guards_writes ? c.config.node_timeout : peer_timeout(c);
}

bool are_of_one_shard(const Node& a, const Node& b) {
  const auto head_of = [](const Node& n) { return n.primary != nullptr ? n.primary : &n; };
  return head_of(a) == head_of(b) || a.primary == &b || b.primary == &a ||
         (!a.shard_id.is_null() && a.shard_id == b.shard_id);
}

bool is_watched(Core& c, const Node& n) {
  if (!c.flat.is_on || !c.flat.is_quiet || is_near(c, n)) return true;
  // Only a node that knows this one sends digests, and it has then heard of this one too.
  if (!n.digests || (n.met_at && !n.pinged_us) || n.has(bus::kFlagPfail | bus::kFlagFail)) return true;
  return n.is_primary() && c.self->is_primary() && n.config_epoch == c.self->config_epoch;  // a collision
}

// Between a voter and a node that is none, one exchange serves both: each PING and each PONG has its sender's news, and
// any message ends a silence. A node's own PING then only has to test its own link.
Instant ping_due_after(Core& c, const Node& n, Instant answered) {
  const Millis half = silence_timeout(c, n) / 2;
  const bool shares_exchange = c.flat.is_on && c.flat.is_quiet && !n.has(bus::kFlagPfail | bus::kFlagFail) &&
                               is_voter(c, *c.self) != is_voter(c, n) && !are_of_one_shard(*c.self, n);
  if (!shares_exchange) return answered + half;
  // The voter waits longer, so that the two PINGs do not cross.
  const Millis silence = is_voter(c, n) ? half * 4 / 5 : half;
  return std::min(std::max(answered, n.heard) + silence, answered + 2 * peer_timeout(c));
}

// A node that comes back connects by itself, which ends the pause.
Micros reconnect_pause(Core& c, const Node& n) {
  if (!c.flat.is_on || !n.failed()) return kShortestReconnectPause;
  const Micros longest =
      std::max<Micros>(kLongestReconnectPause, kTimePerDial * (is_near(c, n) ? 0 : std::ssize(c.nodes)));
  return std::clamp<Micros>(c.failures.failed_for(n) / 4, kShortestReconnectPause, longest);
}

void update_digests(Core& c) {
  bus::Digests digests{.state = electorate_digest(c.voters.list()) + static_cast<uint32_t>(c.voters.list().version)};
  bool has_older = false;
  for (const Node* n : c.nodes) {
    if (n->in_handshake()) continue;
    digests.members += static_cast<uint32_t>(hash_of_name(*n).value());
    digests.state += static_cast<uint32_t>(hash_of_state(c, *n).value());
    has_older |= n->version.lacks_healing();
  }
  c.flat.digests = digests;
  const bool was_on = std::exchange(c.flat.is_on, !has_older && c.nodes.size() > c.config.most_meshed_nodes);
  // Voters and shards may have changed.
  if (was_on && (!c.flat.is_on || c.changes.urgency() > Urgency::kRefresh)) c.nodes.touch_all();
}

void note_announced(Core& c) {
  c.flat.announced = hash_of_own_facts(c);
}

void flat_bus_tick(Core& c) {
  review_forming(c);
  if (!c.flat.is_on) return;
  if (std::exchange(c.flat.is_quiet, !has_unusual_work(c)) && !c.flat.is_quiet) c.nodes.touch_all();
  if (c.flat.announced != hash_of_own_facts(c)) broadcast_pong(c);
  if (c.slots.assigned() < kSlotCount) sweep(c);
}

void on_flat_heartbeat(Core& c, Node& sender, const bus::Message& m) {
  const std::optional<bus::Digests>& told = std::get<bus::PingBody>(m.body).extensions.digests;
  if (std::exchange(sender.digests, told) && !told) c.nodes.touch(sender);
  if (!c.flat.is_on) return;
  // No PING of that node may come any more (heartbeat.cc, repeat_meet).
  if (told && sender.met_at && c.now - *sender.met_at >= handshake_timeout(c)) sender.pinged_us = true;
  if (sender.link.value == 0 && sender.connect_after > c.now + kShortestReconnectPause) {
    sender.connect_after = c.now;
    c.nodes.touch(sender);
  }
  // The sender checks its link to this node, and the link in the other direction may share that one's fate.
  const bool is_unchecked = !sender.ping_sent && c.now - sender.last_ping > peer_timeout(c);
  if (m.header.type == bus::MessageType::kPing && !sender.is_watched && is_unchecked) send_ping(c, sender);
  is_voter(c, sender) ? compare_state(c, sender) : sender.differs_since.reset();
}

void push_news(Core& c, Node& n) {
  c.flat.is_on ? void(c.flat.news_for.insert(n.id)) : send_ping(c, n);
}

void send_news(Core& c) {
  if (c.flat.news_for.empty()) return;
  if (c.now < c.flat.next_news) return c.wake_at(c.flat.next_news);
  c.flat.next_news = c.now + kNewsPause;
  for (const NodeId& id : std::exchange(c.flat.news_for, {})) {
    if (Node* n = c.find(id)) send_ping(c, *n);
  }
}

}  // namespace guccho::cluster
