// Drives Participant and LockTable as a primary's workers do.
#include "tests/sim/commit/owner.h"

#include <fmt/core.h>

#include "tests/sim/commit/world.h"

namespace guccho::sim::commit {

namespace {

void reply_safely(Node& node, const Respond& respond, const Reply& reply) {
  Shard::when_safe(node, [respond, reply] { respond(reply); });
}

void log_probe(Node& node) {
  node.shard->append(node, {});
}

bool may_lock(const World& world, const Node& node, const std::vector<Slot>& slots) {
  return node.leads && std::ranges::all_of(slots, [&](Slot slot) {
           return node.store->accounts.contains(slot) && world.moving != slot;
         });
}

void serve_lock(World& world, Node& node, const NodeId& coordinator, const locks::Request& request, bool writes,
                const Respond& respond) {
  if (!may_lock(world, node, request.slots)) return respond({Reply::Kind::kNo});
  Store& store = *node.store;
  const locks::LockId id = request.waiter.client;
  const Instant now = world.now();
  const locks::Verdict verdict = store.table.admit(request, now);
  wake_waiters(world, node);
  if (verdict == locks::Verdict::kWait) {
    node.waiters[id] = [=, &world, &node] { serve_lock(world, node, coordinator, request, writes, respond); };
    return world.count(Path::kQueuedLock);
  }
  if (verdict == locks::Verdict::kRefuse)
    return respond({request.kind == locks::Request::Kind::kTryLock ? Reply::Kind::kBusy : Reply::Kind::kNo});
  if (!store.table.add(id, {.coordinator = coordinator, .slots = request.slots, .since = now, .confirmed = now}))
    return respond({Reply::Kind::kNo});
  if (store.participant.lineage() == 0 && writes)
    carry_out(world, node,
              {.record = locks::CommitRecord{.kind = locks::CommitRecord::Kind::kLineage, .id = world.rng().next()}});
  reply_safely(node, respond,
               {.kind = Reply::Kind::kYes,
                .lineage = store.participant.lineage(),
                .permit = writes ? store.participant.give_permit(world.rng().next()) : 0,
                .time = world.wall_clock(node)});
}

bool lock_at_once(World& world, Node& node, const Step& step, const Step::AtOnce& asked) {
  Store& store = *node.store;
  const Instant now = world.now();
  if (!locks::is_timely(asked.clock, world.wall_clock(node))) return world.count(Path::kUntimelyStep), false;
  world.check(std::chrono::abs(asked.clock - world.wall_clock(node) + 490ms) <= 510ms, "own_clock");
  const locks::Request request{.kind = locks::Request::Kind::kTryLock, .waiter = {step.lock}, .slots = asked.slots};
  if (!may_lock(world, node, asked.slots) || store.table.admit(request, now) != locks::Verdict::kGo) return false;
  if (step.kind == Step::Kind::kDecide && !store.participant.honours(asked.known.permit, asked.known.lineage))
    return world.count(Path::kPermitRefused), false;
  return store.table.add(step.lock,
                         {.coordinator = asked.coordinator, .slots = asked.slots, .since = now, .confirmed = now});
}

void read_accounts(Store& store, std::span<const Slot> slots, Reply& reply) {
  for (const Slot slot : slots) {
    reply.postings += store.accounts[slot].size();
    for (const Posting& posting : store.accounts[slot]) reply.sum += posting.amount;
  }
}

Reply serve_step(World& world, Node& node, const Step& step) {
  Store& store = *node.store;
  if (step.at_once && !lock_at_once(world, node, step, *step.at_once)) return {Reply::Kind::kNo};
  if (!store.participant.begin_step(step.lock, step.number, world.now())) {
    if (store.table.find(step.lock) != nullptr) world.count(Path::kMissingStep);
    return {Reply::Kind::kNo};
  }
  Reply reply{.kind = Reply::Kind::kYes};
  if (step.at_once) read_accounts(store, step.at_once->slots, reply);
  for (const Posting& posting : step.writes) store.write_tentatively(step.lock, posting);
  switch (step.kind) {
    case Step::Kind::kRun:
      read_accounts(store, step.slots, reply);
      break;
    case Step::Kind::kExtend: {
      const locks::Request request{
          .kind = locks::Request::Kind::kTryLock, .waiter = {step.lock}, .slots = step.slots, .first = true};
      if (!may_lock(world, node, step.slots) || store.table.admit(request, world.now()) != locks::Verdict::kGo)
        return {Reply::Kind::kNo};
      store.table.extend(step.lock, step.slots);
      world.count(Path::kExtension);
      break;
    }
    case Step::Kind::kConfirm:
      carry_out(world, node, store.participant.give_up(step.lock));
      log_probe(node);
      break;
    case Step::Kind::kPrepare:
      carry_out(world, node, store.participant.prepare(step.lock, step.decider, store.buffer_of(step.lock)));
      break;
    case Step::Kind::kDecide:
      step.on_decision();
      world.sums_at_decision[step.lock] = reply.sum;
      carry_out(world, node,
                store.participant.decide(step.lock, step.slots, step.at_once ? print_replies(reply.sum) : ""));
      Shard::when_safe(node, [&world, id = step.lock] { world.safe_commits.insert(id); });
      break;
  }
  return reply;
}

}  // namespace

std::string print_replies(int64_t sum) {
  return fmt::format("*2\r\n:{}\r\n*1\r\n$4\r\nPING\r\n", sum);
}

void wake_waiters(World& world, Node& node) {
  for (const locks::Waiter& waiter : node.store->table.take_woken()) {
    if (auto again = node.waiters.extract(waiter.client)) world.after(node, 100us, std::move(again.mapped()));
  }
}

void carry_out(World& world, Node& node, const locks::Ruling& ruling) {
  if (ruling.writes == locks::Ruling::Writes::kCommit && node.store->buffer_of(ruling.record->id).empty())
    world.count(Path::kRedo);
  if (auto entry = node.store->carry_out(ruling, world.now())) node.shard->append(node, std::move(*entry));
  wake_waiters(world, node);
}

Call lock_call(World& world, Node& node, const NodeId& coordinator, const locks::Request& request, bool writes) {
  return {&node, [=, &world, &node](const Respond& respond) {
            serve_lock(world, node, coordinator, request, writes, respond);
          }};
}

Call step_call(World& world, Node& node, const Step& step) {
  const auto serve = [&world, &node, step](const Respond& respond) {
    if (!node.leads) return respond({Reply::Kind::kNo});
    reply_safely(node, respond, serve_step(world, node, step));
  };
  // Such a decision arrives after its coordinator has asked, but before its time is too old.
  if (!step.at_once || step.kind != Step::Kind::kDecide || !world.has_faults || !world.one_in(20))
    return {&node, serve};
  return {&node, [&world, &node, serve](const Respond& respond) {
            world.after(node, 700ms + world.up_to(300ms), [serve, respond] { serve(respond); });
          }};
}

Call finish_call(World& world, Node& node, locks::LockId id, locks::Decision decision) {
  const auto serve = [&world, &node, id, decision](const Respond& respond) {
    if (!node.leads) return respond({Reply::Kind::kNo});
    carry_out(world, node, node.store->participant.finish(id, decision));
    reply_safely(node, respond, {Reply::Kind::kYes});
  };
  return {.to = &node, .serve = serve, .may_repeat = true};
}

Call ask_call(World& world, const locks::Decider& decider) {
  Shard& named = world.shard_named(decider.shard);
  // An operator removes a shard without slots, and the slot's new owner is asked then. That takes longer than the news
  // of the move, and the model lets it happen for every second slot.
  const World::Place& place = world.places[decider.slot];
  const bool is_removed = world.slots_of(named).empty() && world.now() >= place.known_at && decider.slot.value % 2 == 0;
  Node& node = (is_removed ? *place.owner : named).route();
  const auto serve = [&world, &node, decider](const Respond& respond) {
    if (!node.leads) return;
    const locks::Decision decision = node.store->participant.decision_of(decider);
    if (decision == locks::Decision::kCommitted) {
      const std::string& replies = node.store->participant.decisions().at(decider.lock).replies;
      return reply_safely(node, respond, {.kind = Reply::Kind::kYes, .logged_replies = replies});
    }
    if (decision == locks::Decision::kUnknown) {
      // A replaced primary may lack the lineage that its successor has drawn.
      log_probe(node);
      return reply_safely(node, respond, {Reply::Kind::kUnknown});
    }
    carry_out(world, node, node.store->participant.abort(decider));
    Shard::when_safe(
        node, [&world, decider] { world.check(!world.lost_lineages.contains(decider.lineage), "no_false_abort"); });
    reply_safely(node, respond, {Reply::Kind::kNo});
  };
  return {.to = &node, .serve = serve, .may_repeat = true};
}

Call prepares_call(Node& node, uint64_t lineage, std::optional<Slot> slot) {
  const auto serve = [&node, lineage, slot](const Respond& respond) {
    if (!node.leads || (slot && !node.store->accounts.contains(*slot))) return respond({Reply::Kind::kNo});
    log_probe(node);
    reply_safely(node, respond, {.kind = Reply::Kind::kYes, .prepares = node.store->participant.prepared_for(lineage)});
  };
  return {&node, serve};
}

}  // namespace guccho::sim::commit
