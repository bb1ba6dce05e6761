// Each plot loses the messages that would end the doubt too soon.
#include "tests/sim/plots.h"

#include <iterator>
#include <utility>

#include "tests/sim/convergence.h"

namespace guccho::sim {
namespace {

using bus::MessageType;
using ClaimStep = bus::ClaimBody::Step;

constexpr int kSource = 0;
constexpr int kVoter = 1;
constexpr int kOtherVoter = 2;
constexpr int kTarget = 3;
constexpr size_t kCell = 0;  // of the source

constexpr int replica_of(int primary) {
  return primary + 4;
}

// It tells of owners other than the sender.
bool is_news(const bus::Message& message) {
  return message.header.type == MessageType::kClaim || message.header.type == MessageType::kUpdate;
}

bool is_step(const bus::Message& message, ClaimStep step) {
  return message.header.type == MessageType::kClaim && std::get<bus::ClaimBody>(message.body).step == step;
}

bool is_with_target(int node) {
  return node == kSource || node == kTarget || node == replica_of(kTarget);
}

}  // namespace

bool Plots::play() {
  static constexpr void (Plots::* kPlots[])() = {&Plots::equal_epochs_beside_an_election,
                                                 &Plots::votes_and_claim_split_the_voters,
                                                 &Plots::the_source_dies_with_its_claim,
                                                 &Plots::the_replica_misses_the_first_slots,
                                                 &Plots::a_voter_is_replaced_with_the_claim,
                                                 &Plots::a_voter_is_replaced_with_the_outcome,
                                                 &Plots::a_replaced_voter_accepts,
                                                 &Plots::the_voters_restart_after_a_hidden_election,
                                                 &Plots::the_candidate_of_the_source_dies,
                                                 &Plots::the_candidate_of_the_target_dies,
                                                 &Plots::a_primary_keeps_stalling};
  const auto plot =
      world_.acknowledges() ? &Plots::a_voter_is_replaced_with_the_roster : kPlots[world_.seed() % std::size(kPlots)];
  if (world_.run_for(Millis(3000))) (this->*plot)();
  world_.loses = nullptr;
  return world_.ok();
}

void Plots::begin_move(std::function<void()> at_switch) {
  mover_ = std::make_shared<CellMover>(world_, clients_, MoveOrder{kSource, kTarget, {kCell}}, std::move(at_switch));
  mover_->start();
}

bool Plots::source_gave_slots() const {
  return !world_.process(kSource).view()->owns(world_.slot_of_cell(kCell));
}

void Plots::wait_for_decision() {
  const Instant until = world_.now() + Millis(1500);
  while (world_.now() < until && !source_gave_slots() && world_.run_for(Millis(1))) {
  }
}

void Plots::force_failover(int replica) {
  world_.process(replica).request(cluster::request::Failover{cluster::request::Failover::Mode::kForce}, nullptr);
}

// The target takes writes, and the source's replica stands for election among those that know nothing of it.
void Plots::elect_on_the_far_side(bool voter_too) {
  std::vector<int> side;
  side.reserve(static_cast<size_t>(world_.size()));
  for (int node = 0; node < world_.size(); ++node) side.push_back(is_with_target(node) ? 1 : 0);
  world_.network.partition(side);
  if (voter_too) force_failover(replica_of(kVoter));
  world_.run_for(Millis(400));
  force_failover(replica_of(kSource));
  world_.run_for(Millis(2000));
}

void Plots::equal_epochs_beside_an_election() {
  const int mover = world_.process(kSource).id() < world_.process(kVoter).id() ? kSource : kVoter;
  const int other = kSource + kVoter - mover;
  // Neither has the greatest epoch, so each takes the next one.
  world_.process(kOtherVoter).request(cluster::request::BumpEpoch{}, nullptr);
  world_.run_for(Millis(1200));
  world_.loses = [=](int from, int to, const bus::Message&) { return from == other && to == mover; };
  for (const int node : {mover, other}) world_.process(node).request(cluster::request::BumpEpoch{}, nullptr);
  world_.run_for(Millis(1200));
  force_failover(replica_of(mover));
  const auto hides_winner = [=](int from, int to, const bus::Message& message) {
    return to == mover && (from == replica_of(mover) || message.header.type == MessageType::kUpdate);
  };
  world_.loses = [=](int from, int to, const bus::Message& message) {
    return (from == other && to == mover) || hides_winner(from, to, message);
  };
  world_.run_for(Millis(300));
  world_.loses = hides_winner;
  world_.run_for(Millis(3000));
}

void Plots::votes_and_claim_split_the_voters() {
  const auto deaf = [](int, int to, const bus::Message& message) {
    const MessageType type = message.header.type;
    return to == kOtherVoter && (type == MessageType::kClaim || type == MessageType::kFailoverAuthRequest);
  };
  world_.loses = [=](int from, int to, const bus::Message& m) {
    return deaf(from, to, m) || is_step(m, ClaimStep::kAsk);
  };
  bool asked = false;
  begin_move([&asked] { asked = true; });
  while (!asked && world_.run_for(Millis(1))) {
  }
  world_.run_for(Millis(150));
  force_failover(replica_of(kSource));
  world_.run_for(Millis(150));
  world_.loses = deaf;
  const std::string open = world_.wait(Millis(1200), [this] { return source_gave_slots() ? "" : "the source waits"; });
  if (!open.empty()) world_.broken("claim_is_decided", open);
}

void Plots::the_source_dies_with_its_claim() {
  world_.loses = [](int, int to, const bus::Message& message) { return to == kSource && is_news(message); };
  bool asked = false;
  begin_move([&asked] { asked = true; });
  while (!asked && world_.run_for(Millis(1))) {
  }
  world_.run_for(Millis(150));
  world_.process(kSource).stop(false);
  const std::string down =
      world_.wait(Millis(10'000), [this] { return server_of(world_, 0) < 0 ? "nobody serves shard 0" : ""; });
  if (!down.empty()) world_.broken("failover_happens", down);
}

// The candidate gets the votes of the other primaries, and never hears of them. Its own primary is not asked.
void Plots::kill_candidate_during_move(int source, int target, int candidate) {
  const int primary = candidate - replica_of(0);
  world_.loses = [=](int from, int to, const bus::Message& message) {
    return to == candidate || (from == candidate && to == primary) || is_step(message, ClaimStep::kAsk);
  };
  bool asked = false;
  mover_ =
      std::make_shared<CellMover>(world_, clients_, MoveOrder{source, target, {kCell}}, [&asked] { asked = true; });
  mover_->start();
  while (!asked && world_.run_for(Millis(1))) {
  }
  world_.run_for(Millis(50));
  force_failover(candidate);
  world_.run_for(Millis(100));
  world_.process(candidate).stop(false);
  world_.loses = nullptr;
  const std::string open = world_.wait(Millis(10'000), [&] {
    const auto* moving = world_.process(source).view()->slots->migration_of(world_.slot_of_cell(kCell));
    return moving != nullptr && moving->in_doubt ? "the source waits" : "";
  });
  if (!open.empty()) world_.broken("claim_ends", open);
}

void Plots::the_candidate_of_the_source_dies() {
  kill_candidate_during_move(kSource, kTarget, replica_of(kSource));
}

void Plots::the_candidate_of_the_target_dies() {
  kill_candidate_during_move(kSource, kVoter, replica_of(kVoter));
}

void Plots::a_primary_keeps_stalling() {
  const Millis timeout = world_.node_timeout();
  for (int stalls = 0; stalls < 3; ++stalls) {
    world_.process(kSource).freeze();
    world_.run_for(timeout * 8 / 10);
    world_.process(kSource).thaw();
    world_.run_for(timeout * 6 / 10);
  }
  if (server_of(world_, 0) != replica_of(kSource)) world_.broken("failover_happens", "the primary keeps its role");
}

void Plots::the_replica_misses_the_first_slots() {
  world_.loses = [](int from, int to, const bus::Message& message) {
    return to == replica_of(kTarget) && (from == kTarget || is_news(message));
  };
  begin_move();
  wait_for_decision();
  world_.run_for(Millis(1200));
  force_failover(replica_of(kTarget));
  world_.run_for(Millis(1000));
}

void Plots::a_voter_is_replaced_with_the_claim() {
  world_.loses = [](int from, int to, const bus::Message& message) {
    if (is_with_target(to)) return false;
    const bool asks_voter = from == kSource && to == kVoter && is_step(message, ClaimStep::kAsk);
    return from == kTarget ? message.header.slots != nullptr : is_news(message) && !asks_voter;
  };
  begin_move();
  wait_for_decision();
  elect_on_the_far_side(true);
}

void Plots::a_voter_is_replaced_with_the_outcome() {
  world_.loses = [](int from, int to, const bus::Message& message) {
    if (is_with_target(to) || (from == kSource && to == kVoter)) return false;
    return from == kTarget ? message.header.slots != nullptr : is_news(message);
  };
  begin_move();
  wait_for_decision();
  elect_on_the_far_side(true);
}

void Plots::a_replaced_voter_accepts() {
  world_.loses = [](int from, int to, const bus::Message& message) {
    const auto is_near = [](int node) { return is_with_target(node) || node == kVoter; };
    if (is_near(from) == is_near(to)) return false;
    if (from == replica_of(kVoter)) return to != kSource || message.header.type != MessageType::kFailoverAuthRequest;
    return is_news(message) || (from == kTarget && message.header.slots != nullptr);
  };
  force_failover(replica_of(kVoter));
  world_.run_for(Millis(200));
  begin_move();
  wait_for_decision();
  elect_on_the_far_side(false);
}

void Plots::the_voters_restart_after_a_hidden_election() {
  world_.loses = [](int from, int to, const bus::Message& message) {
    const bool asks_voter = message.header.type == MessageType::kFailoverAuthRequest && to != kSource;
    return from == replica_of(kSource) && !asks_voter;
  };
  force_failover(replica_of(kSource));
  world_.run_for(Millis(300));
  // They stop together and in silence. Otherwise a replica would replace the first, and learn the vote from the second.
  for (const int voter : {kVoter, kOtherVoter}) world_.process(voter).stop(true);
  world_.run_for(Millis(20));
  for (const int voter : {kVoter, kOtherVoter}) world_.process(voter).start(Process::Loaded::kComplete);
  world_.run_for(Millis(2000));
  begin_move();
  wait_for_decision();
  world_.run_for(Millis(1000));
}

// Of the voters that are left, only the new one can know that the replica is no member. The votes have told it.
void Plots::a_voter_is_replaced_with_the_roster() {
  constexpr int kDropped = replica_of(kSource);
  world_.run_for(Millis(3000));  // until it is a member
  world_.loses = [](int, int to, const bus::Message& message) {
    return message.header.type == MessageType::kClaim && to != kSource && to != kVoter;
  };
  const auto cut_link = [this](bool on) {
    world_.network.cut(kSource, kDropped, on);
    world_.network.cut(kDropped, kSource, on);
  };
  cut_link(true);
  world_.run_for(3 * Micros(world_.node_timeout()));
  world_.process(replica_of(kVoter)).request(cluster::request::Failover{}, nullptr);
  world_.run_for(Millis(1000));
  world_.process(kSource).stop(false);
  world_.run_for(5 * Micros(world_.node_timeout()));
  cut_link(false);
  world_.process(kSource).start(Process::Loaded::kComplete);
}

}  // namespace guccho::sim
