// A primary that has restarted without its data hands its role to the replica with the best copy.
#pragma once

#include <string>

#include "node/cluster/context.h"

namespace guccho::cluster {

class Recovery : Context {
 public:
  using Context::Context;

  void load_as_primary(const DatasetLoaded& e);
  void on_event(const DatasetLoaded& e);
  // The files of this primary looked complete, but its shard has had writes that they lack.
  void await_better_copy(const TimelineHistory& files);
  void tick();
  void on_generation(const Node& sender);
  Answer accept_loss();

 private:
  struct Holders {
    const Node* best = nullptr;  // the replica with the most of our data
    bool unheard = false;        // somebody who may hold it has not said so yet
    bool unreachable = false;    // a replica holds it but cannot be asked now
    bool expected = false;       // a known replica has not spoken yet, and is not suspected
    bool must_wait = false;      // one of those is known as our Guccho replica: its silence decides nothing
    bool own_unheard = false;    // one of the unheard nodes belongs to this shard
    bool foreign = false;        // a replica has data of another root
  };

  bool is_our_shards(const NodeId& source) const;
  bool is_of_our_shard(const Node& n) const;
  bool holds_our_data(const Node& r) const;
  bool better(const Node& a, const Node* b) const;
  bool holds_more(const Node& r) const;
  Holders look_for_holders();
  void record_loss_by_restart(bool older_copy);
  void serve_what_we_have(const std::string& why, bool loss_accepted);
  void name_candidate(const Node& candidate);
  bool turn_to_members();
  void begin_restart_check();
};

}  // namespace guccho::cluster
