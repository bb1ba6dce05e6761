// The candidate's side of an election.
#pragma once

#include "node/cluster/acceptor/round.h"
#include "node/cluster/context.h"

namespace guccho::cluster {

class Election : Context {
 public:
  using Context::Context;

  void on_auth_ack(const Node& sender, const bus::Message& m);
  bool stands_for_election();  // of a replica that knows its primary
  void run();
  void on_epoch_taken(const Node& voter, CurrentEpoch epoch);

 private:
  bool sibling_holds_more() const;
  const char* reason_not_to_stand();
  void report(const char* reason);
  void send_request(const Node& voter);
  void ask_again();
  void ask_for_votes();
  bool is_overtaken() const;
  void count_votes();

  Round votes_{*this};  // of the last request
};

}  // namespace guccho::cluster
