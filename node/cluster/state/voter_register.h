// The voter list that this node holds, and its promises about the next one: the acceptor of electorate.cc's Paxos.
#pragma once

#include <cstdint>
#include <optional>
#include <utility>
#include <vector>

#include "node/cluster/invariant.h"
#include "node/cluster/persisted.h"

namespace guccho::cluster {

// A proposal of a new voter list that we are running (electorate.cc).
struct ElectorateProposal {
  bool active = false;
  bool accepting = false;  // phase 2
  uint64_t round = 0;
  bus::VoterList value;
  uint64_t best_accepted_round = 0;
  NodeId best_accepted_node;
  std::vector<NodeId> answers;
  Instant started{};
  Instant not_before{};
  uint32_t timeouts = 0;  // of proposals for this version, although a majority was reachable
  Instant accepted_at{};  // when this node last accepted a proposal of any node
};

// An established voter list of another founder: two clusters were joined, and ours is the one to give up
// (electorate.cc).
struct RivalList {
  NodeId founder;
  std::optional<Instant> heard;
  NodeId not_taken;  // of another list, which decides nothing or not here: as last logged
};

// What is under way about the voter list. A restart forgets it.
struct ListState {
  ElectorateProposal proposal;
  RivalList rival;
  Instant forgot_at{};  // the last time that we can have forgotten what we did as a voter: our start, or a reset
};

class VoterRegister {
 public:
  using Ballot = std::pair<uint64_t, NodeId>;  // the round and the proposer

  explicit VoterRegister(ElectorateState state) : state_(std::move(state)) {}

  const ElectorateState& state() const { return state_; }
  const bus::VoterList& list() const { return state_.list; }
  // This node may have made promises that it no longer knows (forgotten_votes.cc).
  bool unsure() const { return state_.unsure; }
  // Returns nullopt for a list that was read from the state file.
  const std::optional<Instant>& held_since() const { return held_since_; }
  Ballot promised() const { return {state_.promised_round, state_.promised_node}; }

  void promise(const Ballot& ballot) {
    require(!unsure() && ballot >= promised(), "a voter keeps its promise about the voter list");
    state_.promised_round = ballot.first;
    state_.promised_node = ballot.second;
  }
  // Accepts the value under the promised ballot.
  void accept_value(const bus::VoterList& value) {
    state_.accepted_round = state_.promised_round;
    state_.accepted_node = state_.promised_node;
    state_.accepted = value;
  }
  void adopt(const bus::VoterList& decided, bool stays_unsure, Instant now) {
    state_ = {.list = decided, .unsure = stays_unsure};
    held_since_ = now;
  }
  void become_sure() { state_.unsure = false; }

 private:
  ElectorateState state_;
  std::optional<Instant> held_since_;
};

}  // namespace guccho::cluster
