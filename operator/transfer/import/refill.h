// Replaces the copy of some slots by a source's data. The data waits in a file until every check has passed.
#pragma once

#include "operator/transfer/import/copy.h"
#include "operator/transfer/import/inflow.h"
#include "operator/transfer/target/feed.h"

namespace guccho::transfer {

class Refill {
 public:
  struct Parts {
    const Cluster& target;
    Copy& copy;
    Feed& feed;
    Attempt& attempt;
    std::stop_token stop;
  };
  // `slots` may shrink until replace() is called. `name` is the source's address. `indexes` are those of a source
  // that is not Guccho, or null.
  Refill(Parts parts, const SlotSet& slots, SourceState source, std::string name, search::CatalogPtr indexes);

  // Fails if the source went back in time. Before a download, this spares the source a snapshot.
  Status check_rewind();
  // One of these two reads the source's data. The inflow must outlive replace(), which keeps its link alive.
  Status download(Inflow& inflow, const Position& position);
  Status scan(Connection& server);
  Status replace();

 private:
  Status begin_census();
  Status read_data(KeySink& sink);
  Status count_indexes();
  Status admit(uint64_t held);
  Status wait_for_verdict();
  Status write_to(Feed& feed);
  Status tend_link();
  Checkpoint checkpoint() const;
  Status at_target(const Status& status) const;

  const Parts parts_;
  const SlotSet& slots_;
  const SourceState source_;
  const std::string name_;
  const search::CatalogPtr foreign_indexes_;
  const UnixMillis began_;
  std::vector<Room> rooms_;
  std::shared_ptr<Census> census_;
  std::string header_;  // of a scan, whose file has only records
  Spool data_;
  Inflow* inflow_ = nullptr;  // null for a scan
  Position position_;
};

}  // namespace guccho::transfer
