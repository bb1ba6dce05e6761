// Which of several archivers with the same place and series writes, and which chain it continues. Pure.
//
// This only saves work. Two archivers that both write hide nothing from a reader.
#pragma once

#include "node/base/archiver_report.h"
#include "operator/transfer/backups/catalog.h"

namespace guccho::transfer {

class Leadership {
 public:
  explicit Leadership(std::string id) : id_(std::move(id)) {}

  // `rivals` are the other archivers that name a chain of this place, cluster and series.
  // For an archiver without a chain. Returns the one that leads; null: this one should.
  const ArchiverReport* find_leader(const std::vector<ArchiverReport>& rivals, Instant now);
  // For an archiver with a chain. Of two that write, the one with the greater ID stops.
  bool should_yield(const std::vector<ArchiverReport>& rivals, Instant now);

 private:
  const std::string id_;
  std::optional<Instant> standing_by_since_;
  std::optional<Instant> outranked_since_;
};

// Null: a new chain must begin.
const Backup* chain_to_continue(const Catalog& catalog, const std::string& cluster, const std::string& series,
                                const Packing& packing, UnixMillis now);
// Of the whole chains.
Windows windows_of_series(const Catalog& catalog, const std::string& cluster, const std::string& series);
// The newest of them, as ArchiverReport::windows.
std::string windows_text(const Windows& windows);

}  // namespace guccho::transfer
