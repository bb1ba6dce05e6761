// Sending a command, what its reply means, and how the commands of a slot wait together.
#include "node/runtime/router/forwarding/lanes.h"

#include <algorithm>

#include "node/resp/reply_reader.h"
#include "node/runtime/router/forwarding/client.h"
#include "node/runtime/router/forwarding/job.h"
#include "node/runtime/router/forwarding/replica_reads.h"
#include "node/runtime/router/links/router_reply.h"
#include "node/runtime/worker/connection/rights.h"

namespace guccho::runtime {

namespace {

constexpr std::string_view kOvertaken =
    "TRYAGAIN The slot changed hands; the command was not executed, but a later one of the same pipeline was";
constexpr size_t kKeptRequestBytes = 1024;
constexpr size_t kKeptForwards = 4096;
// In Connection::Routed::read_slots: the node keeps the reply to that read.
constexpr uint16_t kKeptRead = 0x8000;
constexpr uint32_t kReadsToKeep = 64;
// In Load::at: a job runs a script with locks.
constexpr uint32_t kAtSpan = UINT32_MAX;

}  // namespace

// ---- custody ----

Lanes::Forward& Lanes::make_forward() {
  if (spare_.empty()) {
    loads_.resize(kSlotCount);
    return *forwards_.emplace_back(std::make_unique<Forward>(Forward{.ticket = forwards_.size()}));
  }
  Forward& forward = *spare_.back();
  spare_.pop_back();
  return forward;
}

Connection* Lanes::release(Forward& forward) {
  Message& message = forward.message;
  held_bytes_ -= message.request.size();
  if (message.checks_rights) message = {};
  if (message.request.capacity() > kKeptRequestBytes) std::string().swap(message.request);
  message.writes = false;
  spare_.push_back(&forward);
  Connection* c = std::exchange(forward.client, nullptr);
  if (c == nullptr) return nullptr;
  if (--c->routed.in_lanes == 0) {
    c->routed.read_slots.clear();
    if (c->routed.in_pipeline != 0) uses_.go_on(*c);
  }
  return c->closing() ? nullptr : c;
}

void Lanes::fail(Forward& forward, std::string_view error) {
  if (Connection* c = release(forward)) answer_error(*c, forward.sequence, error);
}

void Lanes::client_gone(uint64_t client) {
  const Connection* c = uses_.connections.find(client);
  if (c == nullptr || c->routed.in_lanes == 0) return;
  for (const auto& forward : forwards_) {
    if (forward->client == c) forward->client = nullptr;
  }
}

void Lanes::take(Connection& c, uint64_t sequence, const commands::CommandSpec& spec,
                 std::span<const std::string_view> args, Slot slot, const Extras& extras) {
  Forward& f = make_forward();
  f.client = &c;
  f.sequence = sequence;
  f.order = ++next_order_;
  f.deadline = extras.deadline.value_or(upstreams_.now() + worker_.config().router_max_wait);
  f.at_replica = extras.replica != nullptr;
  f.awaits_invalidations = extras.awaits_invalidations;
  f.message.client = extras.client;
  f.probe = f.waited = false;
  f.rests = upstreams_.now() >= f.deadline && extras.deadline;
  f.parked = extras.has_waited;
  f.route = Route(slot);
  f.message.request.clear();
  append_encoded(f.message.request, args);
  f.message.describe(uses_.script_inspector, spec, args);
  f.message.kept = f.message.writes;
  f.spans = extras.spans || (f.message.script && uses_.script_inspector.begins_with_locks(spec, args));
  if (!f.message.writes && !f.at_replica) note_read(c, f);
  held_bytes_ += f.message.request.size();
  ++c.routed.in_lanes;
  // A replica is given up as soon as it is suspected, since the primary can answer.
  f.at_replica ? extras.replica->send(f.message, false, Instant(), *this, f.ticket) : submit(f);
}

// A read that is done again after a broken link must not see a later write of its client. So that write waits for the
// read. To save this wait from then on, the node keeps the replies to the client's next reads too.
bool Lanes::may_follow_reads(Connection& c, Slot slot) const {
  if (!hold(c, slot)) return true;
  const std::vector<uint16_t>& all = c.routed.read_slots;
  const auto recent = std::span(all).last(std::min(all.size(), c.replies.outstanding().size()));
  const bool waits = std::ranges::count(recent, slot.value) != 0;
  if (waits || std::ranges::count(recent, slot.value | kKeptRead) != 0) c.routed.reads_to_keep = kReadsToKeep;
  return !waits;
}

void Lanes::note_read(Connection& c, Forward& f) {
  if (!upstreams_.retries_writes()) return;
  f.message.kept = c.routed.reads_to_keep != 0;
  c.routed.reads_to_keep -= f.message.kept ? 1 : 0;
  std::vector<uint16_t>& slots = c.routed.read_slots;
  if (slots.size() == 2 * Connection::kMaxOutstanding)
    slots.erase(slots.begin(), slots.begin() + Connection::kMaxOutstanding);
  slots.push_back(f.route.slot().value | (f.message.kept ? kKeptRead : 0));
}

// ---- sending ----

void Lanes::submit(Forward& f) {
  if (f.rests || has_lane(f.route.slot()) || try_send(f) == Attempt::kWaits) park(f);
}

void Lanes::read_at_primary(Forward& f) {
  if (f.client != nullptr) uses_.replica_reads.distrust(*f.client);
  f.at_replica = f.rests = false;
  f.parked = true;
  submit(f);
}

Lanes::Attempt Lanes::try_send(Forward& f) {
  if (f.client == nullptr || f.client->closing()) {
    release(f);
    return Attempt::kEnded;
  }
  Connection& c = *f.client;
  if (f.parked && !c.user->unrestricted()) {
    const std::vector<std::string_view> args = decode(f.message.request);
    const std::string denial = late_denial(worker_.node(), caller_of(c), *commands::resolve(args), args, nullptr);
    if (!denial.empty()) {
      fail(f, denial);
      return Attempt::kEnded;
    }
  }
  if (f.parked && f.message.script && !f.spans) {
    const std::vector<std::string_view> args = decode(f.message.request);
    f.spans = uses_.script_inspector.begins_with_locks(*commands::resolve(args), args);
  }
  if (f.spans) return try_span(f);
  const cluster::View& view = *worker_.routes().view;
  const cluster::NodeView* node = f.route.next_node(view);
  // Here it is judged again after the pause, which the router's own connection would not do.
  f.rests = node == nullptr || (node == &view.self() && worker_.node().pauses.holds(worker_.now(), f.message.writes));
  if (f.rests) return Attempt::kWaits;
  Upstream& upstream = upstreams_.shared(*node, {Purpose::kCommands, c.resp, c.db});
  Load& load = loads_[f.route.slot().value];
  // Commands under way at another node come first.
  if (load.count > 0 && load.at != upstream.number()) return Attempt::kWaits;
  f.rests = !upstream.ready(*node);
  if (f.rests) {
    f.route.note_refused_connection(view, node->id, upstream.refusal());
    return Attempt::kWaits;
  }
  ++load.count;
  load.at = upstream.number();
  attach_rights(f.message, c);
  upstream.send(f.message, f.route.asks(), f.deadline, *this, f.ticket);
  return Attempt::kSent;
}

// The job counts as a node of its own, so the slot's later commands wait for it.
Lanes::Attempt Lanes::try_span(Forward& f) {
  Load& load = loads_[f.route.slot().value];
  f.rests = false;
  if (load.count > 0) return Attempt::kWaits;
  load = {.count = 1, .at = kAtSpan};
  const std::vector<std::string_view> args = decode(f.message.request);
  Job& job = uses_.jobs.start(uses_.run_with_locks, nullptr, 0);
  job.set_command(JobCommand::of(*commands::resolve(args), args, f.route.slot()));
  job.routed_for = f.message.client;
  job.errand = Job::Errand{.caller = caller_of(*f.client)};
  job.answer_to = [this, &f, &errand = *job.errand](std::string_view reply) {
    --loads_[f.route.slot().value].count;
    for (const uint32_t node : errand.wrote_at) {
      if (f.client != nullptr) note_write(*f.client, upstreams_, node);
    }
    if (const auto lane = lanes_.find(f.route.slot().value); lane != lanes_.end())
      lane->second.span_failed = is_refusal(fault_of(reply));
    if (fault_of(reply) != Fault::kUncertain) return executed(f, reply);
    if (f.probe) lanes_[f.route.slot().value].probing = false;
    fail(f, resp::text_of(reply));
  };
  return Attempt::kSent;
}

// ---- replies ----

void Lanes::replied(uint64_t ticket, std::string_view reply, std::string_view first_error, const Upstream& from) {
  Forward& f = *forwards_[ticket];
  const Slot slot = f.route.slot();
  const Outcome outcome(f.message, reply, first_error);
  if (f.at_replica) {
    // Once an earlier read has gone to the primary, this reply may be older than that one's.
    if (outcome.refused() || f.client == nullptr || !uses_.replica_reads.trusts(*f.client, slot))
      return read_at_primary(f);
    if (Connection* c = release(f)) c->fill_reply(f.sequence, reply);
    return;
  }
  --loads_[slot.value].count;
  f.spans = outcome.fault() == Fault::kScriptSpans;
  if (!outcome.refused() && !f.spans) {
    if (f.message.writes && f.client != nullptr) note_write(*f.client, upstreams_, from.number());
    return executed(f, outcome.reply());
  }
  upstreams_.outages().note_refusal(from.node(), outcome.fault(), upstreams_.now());
  f.rests = !f.spans && !f.route.follow(worker_.view(), outcome.fault(), outcome.reply(), from.node());
  park(f);
  lanes_[slot.value].is_contended |= is_contention(outcome.fault());
  advance(slot, false);
}

void Lanes::executed(Forward& f, std::string_view reply) {
  const Slot slot = f.route.slot();
  const bool probe = f.probe;
  if (!lanes_.empty()) {
    const auto is_overtaken = [&](const Forward& other) {
      return other.client == f.client && other.order < f.order && !other.route.asks();
    };
    const std::vector<Forward*> overtaken = take_out(slot, is_overtaken);
    if (!overtaken.empty() && !f.message.writes) {
      for (Forward* earlier : overtaken) park(*earlier);
      park(f);
      return advance(slot, false);
    }
    for (Forward* earlier : overtaken) fail(*earlier, kOvertaken);
  }
  if (Connection* c = release(f)) {
    f.awaits_invalidations ? uses_.jobs.answer_with_invalidations(*c, f.sequence, reply)
                           : c->fill_reply(f.sequence, reply);
  }
  if (lanes_.empty()) return;
  probe ? open_lane(slot) : advance(slot, false);
}

void Lanes::lost(uint64_t ticket, bool sent) {
  Forward& f = *forwards_[ticket];
  if (f.at_replica) return read_at_primary(f);
  --loads_[f.route.slot().value].count;
  if (f.probe) lanes_[f.route.slot().value].probing = false;
  if (sent && f.message.writes) return fail(f, kUncertainWrite);
  f.route.forget_redirections();
  f.rests = true;
  park(f);
}

// ---- waiting ----

// Into the slot's lane, at the place that the order of arrival gives it.
void Lanes::park(Forward& f) {
  Lane& lane = lanes_[f.route.slot().value];
  if (std::exchange(f.probe, false)) lane.probing = false;
  f.parked = true;
  if (f.rests && !std::exchange(f.waited, true)) worker_.stats().router_waits.add();
  if (f.rests && upstreams_.is_given_up(f.route.slot())) given_up_.push_back(f.route.slot());
  lane.waiting.insert(std::ranges::upper_bound(lane.waiting, f.order, {}, &Forward::order), &f);
}

template <class Test>
std::vector<Lanes::Forward*> Lanes::take_out(Slot slot, Test test) {
  std::vector<Forward*> taken;
  const auto lane = lanes_.find(slot.value);
  if (lane == lanes_.end()) return taken;
  std::erase_if(lane->second.waiting, [&](Forward* f) { return test(*f) && taken.emplace_back(f) != nullptr; });
  return taken;
}

// Tries the first waiting command of a slot when nothing of the slot is under way.
void Lanes::advance(Slot slot, bool new_tick) {
  const auto found = lanes_.find(slot.value);
  if (found == lanes_.end()) return;
  Lane& lane = found->second;
  if (lane.probing || loads_[slot.value].count > 0) return;
  while (!lane.waiting.empty()) {
    Forward& first = *lane.waiting.front();
    if (first.rests && !new_tick) return;
    if (first.rests) first.route.forget_redirections();
    lane.waiting.pop_front();
    const Attempt attempt = try_send(first);
    if (attempt == Attempt::kWaits) return park(first);
    if (attempt == Attempt::kEnded) continue;
    first.probe = lane.probing = true;
    return;
  }
  lanes_.erase(slot.value);
}

// The slot is served again: everything that waits follows.
void Lanes::open_lane(Slot slot) {
  Lane& lane = lanes_[slot.value];
  lane.probing = false;
  while (!lane.waiting.empty()) {
    Forward& next = *lane.waiting.front();
    lane.waiting.pop_front();
    if (try_send(next) == Attempt::kWaits) return park(next);
  }
  lanes_.erase(slot.value);
}

// Those behind the first one have not been tried, so they get its reason.
bool Lanes::fail_given_up() {
  if (given_up_.empty()) return false;
  for (const Slot slot : std::exchange(given_up_, {})) {
    if (!upstreams_.is_given_up(slot)) continue;
    const std::vector<Forward*> waiting = take_out(slot, [](const Forward& /*f*/) { return true; });
    const std::string error = waiting.empty() ? "" : waiting.front()->route.failure(worker_.view());
    for (Forward* f : waiting) {
      if (f->client != nullptr) worker_.stats().router_timeouts.add();
      fail(*f, error);
    }
    advance(slot, false);
  }
  return true;
}

void Lanes::step() {
  std::vector<Slot> slots;
  for (auto& [slot, lane] : lanes_) {
    slots.emplace_back(slot);
    // The time behind other transactions does not count.
    const bool is_behind_span = loads_[slot].count != 0 && loads_[slot].at == kAtSpan && !lane.span_failed;
    if (!std::exchange(lane.is_contended, false) && !is_behind_span) continue;
    for (Forward* f : lane.waiting) f->deadline = upstreams_.now() + worker_.config().router_max_wait;
  }
  const auto is_over = [now = upstreams_.now()](const Forward& f) { return f.client == nullptr || now >= f.deadline; };
  for (const Slot slot : slots) {
    for (Forward* f : take_out(slot, is_over)) {
      if (f->client != nullptr) worker_.stats().router_timeouts.add();
      fail(*f, f->route.failure(worker_.view()));
    }
    advance(slot, true);
  }
  if (!empty() || forwards_.size() <= kKeptForwards) return;
  spare_ = std::vector<Forward*>();
  forwards_ = std::vector<std::unique_ptr<Forward>>();
}

}  // namespace guccho::runtime
