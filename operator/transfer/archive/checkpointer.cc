// Each step goes to all its nodes at once.
#include "operator/transfer/archive/checkpointer.h"

namespace guccho::transfer {
namespace {

// Transactions over several primaries wait for so long at most, and not at all behind an older lock.
constexpr Millis kUsualDrain{50};
// A steady flow of longer transactions would prevent all checkpoints. So after a while, one try waits longer.
constexpr Millis kLongDrain{900};
constexpr Millis kLongDrainPeriod{5000};

}  // namespace

// The members take turns, since one of them may be cut off, or may have left the cluster.
Status Checkpointer::find_members() {
  std::vector<Peer*> owners;
  TimelineNames roots;
  for (auto& [id, peer] : peers_) {
    if (!peer.report || !peer.report->is_owner || peer.node->is_broken()) continue;
    owners.push_back(&peer);
    if (!peer.report->root.empty()) roots.insert(peer.report->root);
  }
  Peer* asked = owners.empty() ? nullptr : owners[surveys_++ % owners.size()];
  Result<Topology> topology = asked != nullptr ? ask_topology(*asked->node, asked->member.address) : fail("");
  if (!topology || !cluster_.adopt(*topology, roots)) topology = cluster_.topology(run_.stop);
  if (const std::string text = cluster_.stranger().text; std::exchange(stranger_, text) != text && !text.empty())
    run_.progress.say(text);
  if (!topology) return error_of(topology);
  std::map<std::string, Peer> known = std::exchange(peers_, {});
  for (const ListedNode& member : topology->members) {
    if (!member.has_failed) peers_[member.id] = {.member = member, .node = std::move(known[member.id].node)};
  }
  return {};
}

void Checkpointer::connect_missing() {
  constexpr size_t kAtOnce = 32;
  std::vector<Peer*> missing;
  for (auto& [id, peer] : peers_) {
    if (!peer.node || peer.node->is_broken()) missing.push_back(&peer);
  }
  (void)Attempt(run_).run_at_once(std::min(missing.size(), kAtOnce), [&](size_t first) {
    for (size_t i = first; i < missing.size(); i += kAtOnce) {
      Result<Connection> node = cluster_.connect(missing[i]->member, run_.stop, patience());
      missing[i]->node = node ? std::optional(std::move(*node)) : std::nullopt;
      if (!node) missing[i]->report = error_of(node);
    }
    return Status();
  });
}

Checkpointer::Replies Checkpointer::ask(const std::vector<Peer*>& peers, Words request) const {
  for (Peer* peer : peers) (void)peer->node->send(request);  // reply() tells of a failure
  return replies_of(peers);
}

Checkpointer::Replies Checkpointer::replies_of(const std::vector<Peer*>& peers) const {
  const Instant end = monotonic_now() + patience();
  Replies replies;
  for (Peer* peer : peers) {
    peer->node->set_patience(std::max(std::chrono::ceil<Millis>(end - monotonic_now()), Millis(1)));
    replies.push_back(peer->node->reply());
    peer->node->set_patience(patience());
  }
  return replies;
}

void Checkpointer::report_to_all() {
  std::vector<Peer*> connected;
  for (auto& [id, peer] : peers_) {
    if (peer.node) connected.push_back(&peer);
  }
  const Millis age = news_.stored
                         ? std::max(std::chrono::duration_cast<Millis>(monotonic_now() - *news_.stored), Millis(0))
                         : Millis(-1);
  const std::string age_text = std::to_string(age.count());
  std::vector<std::string_view> words = {"CLUSTER", "ARCHIVE", "REPORT", age_text};
  if (const std::optional<ArchiverReport>& own = news_.report)
    words.insert(words.end(),
                 {own->id, own->chain, own->series, own->windows, own->store_error, own->is_buffering ? "1" : "0"});
  for (Peer* peer : connected) (void)peer->node->send(Arguments(words));
  const Replies replies = replies_of(connected);
  for (size_t i = 0; i < connected.size(); ++i)
    connected[i]->report = replies[i] ? Result<NodeReport>(NodeReport::read(*replies[i])) : error_of(replies[i]);
}

void Checkpointer::tell(News news) {
  news_ = std::move(news);
  report_to_all();
}

std::vector<ArchiverReport> Checkpointer::archivers() const {
  std::vector<ArchiverReport> out;
  for (const auto& [id, peer] : peers_) {
    if (!peer.report) continue;
    for (const ArchiverReport& report : peer.report->archivers) {
      const auto same = std::ranges::find(out, report.id, &ArchiverReport::id);
      if (same == out.end()) {
        out.push_back(report);
      } else if (report.silence < same->silence) {
        *same = report;
      }
    }
  }
  return out;
}

Status Checkpointer::survey(News news) {
  if (Status found = find_members(); !found) return found;
  connect_missing();
  tell(std::move(news));
  for (const auto& [id, peer] : peers_) {
    if (peer.report || peer.member.slots.empty()) continue;
    const Error& error = peer.report.error();
    return fail(error.text + (is_reply(error, "ERR") ? " (an archive takes nodes of Guccho)" : ""));
  }
  return {};
}

const ListedNode* Checkpointer::owner_of(const std::string& history) const {
  for (const auto& [id, peer] : peers_) {
    if (peer.report && peer.report->is_owner && peer.report->history == history) return &peer.member;
  }
  return nullptr;
}

// The first question stops nothing, so a long transaction can still get its further locks.
Status Checkpointer::drain_locks(const std::vector<Peer*>& owners) {
  const bool is_overdue = monotonic_now() - drained_at_ > kLongDrainPeriod;
  const Millis longest = is_overdue ? kLongDrain : kUsualDrain + hold_;
  auto in_the_way = fail("long transactions over several primaries hold locks");
  std::optional<Instant> end;
  for (Millis left{0};; left = std::chrono::ceil<Millis>(*end - monotonic_now())) {
    if (end && left <= Millis(0)) return in_the_way;
    Millis oldest{-1};
    for (const auto& reply : ask(owners, {"CLUSTER", "ARCHIVE", "DRAIN", std::to_string(left.count())})) {
      if (!reply) return error_of(reply);
      oldest = std::max(oldest, Millis(resp::integer_of(*reply)));
    }
    if (end && (is_overdue || oldest < Millis(0))) drained_at_ = monotonic_now();
    if (end && oldest < Millis(0)) return {};
    if (!end && oldest > longest) return in_the_way;
    if (end) pause_for({}, Micros(is_overdue ? 2000 : 300));
    if (!end) end = monotonic_now() + longest;
  }
}

// The replies are parsed after the release, which keeps the hold short.
Result<HeldShards> Checkpointer::hold(const std::vector<Peer*>& owners) {
  std::vector<Result<std::string>> held;
  for (const auto& reply : ask(owners, {"CLUSTER", "BACKUP", "TRYHOLD", std::to_string(hold_.count())}))
    held.push_back(reply ? Result<std::string>(*reply) : error_of(reply));
  HeldShards out{.time = wall_now(), .taken = monotonic_now()};
  const Replies released = ask(owners, {"CLUSTER", "BACKUP", "RELEASE"});
  for (size_t i = 0; i < owners.size(); ++i) {
    Result<Shard> shard = held[i] ? shard_of(owners[i]->member, *held[i]) : error_of(held[i]);
    if (!shard) return error_of(shard);
    out.shards.push_back(std::move(*shard));
  }
  for (size_t i = 0; i < owners.size(); ++i) {
    if (!released[i]) return fail(released[i].error().text + " (--hold gives a distant or large cluster more time)");
    if (info_field(*released[i], "slots") != info_field(*held[i], "slots"))
      return fail("slots have changed their owner");
  }
  if (const Status divided = check_division(out.shards); !divided) return error_of(divided);
  return out;
}

Result<HeldShards> Checkpointer::take() {
  std::vector<Peer*> owners;
  size_t slots = 0;
  for (auto& [id, peer] : peers_) {
    if (peer.report && peer.report->is_owner) owners.push_back(&peer);
    slots += peer.member.slots.size();
  }
  if (slots < kSlotCount) return fail(std::to_string(kSlotCount - slots) + " slots have no primary");
  const Status drained = drain_locks(owners);
  Result<HeldShards> held = drained ? hold(owners) : error_of(drained);
  if (!held) return held;
  report_to_all();
  NodeReports reports;
  for (const auto& [id, peer] : peers_) reports[id] = peer.report ? std::optional(*peer.report) : std::nullopt;
  std::map<std::string, std::string> histories;
  for (const Shard& shard : held->shards) histories[shard.primary.id] = info_field(shard.description, "replid");
  if (const Status confirmed = confirm_held(histories, reports); !confirmed) return error_of(confirmed);
  for (const Peer* owner : owners) held->reports.push_back(*owner->report);
  return held;
}

}  // namespace guccho::transfer
