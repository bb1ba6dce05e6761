// Passes the core's effects to the model of the data, and to the checker.
#include "tests/sim/process.h"

#include <utility>
#include <variant>

#include "tests/sim/overloaded.h"
#include "tests/sim/world.h"

namespace guccho::sim {

Process::Process(World& world, int index, NodeId id, NodeClock clock, cluster::Config config)
    : CoreProcess(world, index, id, clock, std::move(config)), data(world, *this), world_(world) {}

void Process::start(Loaded outcome) {
  if (!start_core(make_current_core)) return;
  world_.checker.on_start(index());
  data.load(outcome);
  take_first_steps(data.history());
  world_.after(load_time + Micros(static_cast<int64_t>(1'000 + world_.rng.below(50'000))), [this, run = incarnation()] {
    if (run == incarnation() && alive()) data.loaded();
  });
}

void Process::replace(const NodeId& id) {
  id_ = id;
  disk_ = Disk();
  data.lose_for_good();
}

// The supervisor restarts the process some time later.
void Process::crash_in_write() {
  stop(false);
  world_.after(Micros(static_cast<int64_t>(20'000 + world_.rng.below(2'000'000))), [this] {
    if (!alive()) start(Loaded::kComplete);
  });
}

void Process::on_effect(const cluster::Effect& effect) {
  using namespace cluster;
  std::visit(Overloaded{
                 [&](const SendMessage& e) {
                   note_candidacy(*e.message);
                   world_.checker.on_send(index(), world_.transport.peer_of(index(), e.link), *e.message);
                 },
                 [&](const SetReplicaOf& e) { data.follow(e.primary); },
                 [&](const PromoteSelf&) {
                   world_.checker.on_promoted(index());
                   data.promote();
                 },
                 [&](const FlushData&) { data.drop("flush"); },
                 [&](const DropKeysInSlots& e) { data.drop_slots(e.slots); },
                 [&](const PauseWrites& e) { data.pause(e.until); },
                 [&](const ResumeWrites&) {
                   world_.checker.on_writes_resumed(index());
                   data.resume();
                 },
                 [](const auto&) {},
             },
             effect);
}

void Process::on_message(const bus::Message& received) {
  const bus::Header& header = received.header;
  const Process* sender = world_.process_of(header.sender);
  world_.trace_minor("got", index(), sender == nullptr ? -1 : sender->index(), static_cast<uint64_t>(header.type),
                     header.current_epoch.value);
  world_.checker.on_receive(index(), received);
}

void Process::on_view(const cluster::View* old) {
  data.take_view(*view());
  world_.checker.on_view(index(), old, *view());
}

void Process::note_candidacy(const bus::Message& sent) {
  if (sent.header.type == bus::MessageType::kFailoverAuthRequest) stood_in_ = sent.header.current_epoch;
  if ((sent.header.message_flags & bus::kMessageForceAck) != 0) world_.allow_stale_reads(Millis(1'000));
  const auto* body = std::get_if<bus::ClaimBody>(&sent.body);
  if (body != nullptr && body->step == bus::ClaimBody::Step::kAskReelection) {
    stood_in_ = CurrentEpoch(body->claim.epoch.value);
  }
}

}  // namespace guccho::sim
