// A process of a World. Its data is a position in the tree of true histories, and the world's checker watches its core.
#pragma once

#include "tests/sim/core_process.h"
#include "tests/sim/replication_model.h"

namespace guccho::sim {

class World;

class Process final : public CoreProcess {
 public:
  using Loaded = cluster::DatasetLoaded::Outcome;

  Process(World& world, int index, NodeId id, NodeClock clock, cluster::Config config);

  // Starts from the disk, and loads the data with the given outcome.
  void start(Loaded outcome);
  // A new node with an empty disk takes the place of one that ended for good.
  void replace(const NodeId& id);
  // The epoch of the last request for votes.
  CurrentEpoch stood_in() const { return stood_in_; }

  ReplicationModel data;
  Micros load_time{0};  // each start takes this much longer

 private:
  void on_effect(const cluster::Effect& effect) override;
  void on_message(const bus::Message& received) override;
  void on_view(const cluster::View* old) override;
  void on_stop() override { data.process_ended(); }
  void crash_in_write() override;
  cluster::DatasetStatus dataset_status() const override { return data.status(); }
  void note_candidacy(const bus::Message& sent);

  World& world_;
  CurrentEpoch stood_in_;
};

}  // namespace guccho::sim
