// Reading the segments that follow a base backup in a store.
#pragma once

#include <map>

#include "operator/transfer/backups/catalog.h"

namespace guccho::transfer {

// One listing of a chain's segments. The store and the base must outlive it. Any thread.
class ChainReader {
 public:
  static Result<ChainReader> open(Store& store, const Backup& base);

  // By name, and so in the order of their numbers.
  const std::map<std::string, StoredFile>& listed() const { return listed_; }
  // The names of the segments from the first to `last`. An empty name stands for a missing one.
  Result<std::vector<std::string>> names_up_to(const std::string& last) const;
  std::unexpected<Error> missing(uint64_t number) const;

  // An empty name means the base.
  Result<SegmentHead> read_head(const std::string& name) const;
  // Also checks the body, and gives it to `take` unpacked. Without `take` it needs no identity.
  Result<SegmentHead> read(const std::string& name, const AgeIdentity& identity, const TakeBytes& take) const;
  std::string path_of(const std::string& name) const { return store_->path_of(folder_ + "/" + name); }

 private:
  ChainReader(Store& store, const Backup& base) : store_(&store), base_(&base), folder_(base.name_of(kLogFolder)) {}
  // Without `body` it stops after the head.
  Result<SegmentHead> read_stored(const std::string& name, const TakeBytes& body) const;

  Store* store_;
  const Backup* base_;
  std::string folder_;
  std::map<std::string, StoredFile> listed_;
};

// Returns a message if the store does not list each file of the base, and each segment up to `last`.
Result<std::optional<std::string>> find_missing_file(Store& store, const Backup& base, const std::string& last);
// Reads every byte of the segments, in all branches.
Status verify_chain(Store& store, const Backup& base, const AgeIdentity& identity, const Run& run);
Status remove_segments(Store& store, const Backup& base, const Run& run);

}  // namespace guccho::transfer
