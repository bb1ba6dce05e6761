// The scenario of --moves: clients write while an operator moves cells between the shards, several moves at once, and
// faults aim at the switches. Afterwards:
//
//   moves_settle    the views agree, no claim is open, and each cell is served
//   no_copy_stays   a target has removed the copies of the moves that failed
//   move_ends       a move in calm weather succeeds
//
// With --defaults, a Redis node may join and leave before the faults:
//
//   auto_falls_back   no primary waits for its replicas while that node is a member
//   auto_returns      each primary does so again once that node is forgotten
#pragma once

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tests/sim/cell_mover.h"
#include "tests/sim/clients.h"
#include "tests/sim/default_faults.h"
#include "tests/sim/move_faults.h"
#include "tests/sim/plots.h"
#include "tests/sim/routers.h"
#include "tests/sim/scenario.h"

namespace guccho::sim {

class Moves {
 public:
  Moves(World& world, Nemesis& nemesis, const Options& options)
      : world_(world), nemesis_(nemesis), options_(options), clients_(world), faults_(world, nemesis, clients_) {}

  // False when an invariant broke.
  bool play();
  const MoveCounts& counts() const { return counts_; }
  WriteCounts writes() const { return routers_ ? routers_->counts() : WriteCounts(); }

 private:
  bool play_plot();
  bool meet_redis();
  bool rage();
  void operate();
  void attach_strays();
  void reap();
  bool is_free(int node) const;
  std::shared_ptr<CellMover> begin_move(bool with_faults);
  bool writes_go_on();
  bool writes_outlast_replica();
  std::string unsettled() const;
  std::string leftover() const;
  std::string last_move(std::shared_ptr<CellMover>& move);
  bool demand(const char* invariant, const std::function<std::string()>& why_not);

  World& world_;
  Nemesis& nemesis_;
  const Options& options_;
  Clients clients_;
  MoveFaults faults_;
  std::optional<Routers> routers_;
  std::optional<DefaultFaults> default_faults_;
  Plots plots_{world_, clients_};
  std::vector<std::shared_ptr<CellMover>> movers_;
  MoveCounts counts_;
  bool scaling_ = !options_.plots;
};

}  // namespace guccho::sim
