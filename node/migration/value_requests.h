// The keys of leaving slots as requests for the target.
#pragma once

#include "node/migration/requests.h"
#include "node/types/rebuilder.h"

namespace guccho::migration {

class ValueRequests final : private types::RequestSink {
 public:
  // `old_target`: it takes nothing but RESTORE-ASKING, and DEL behind ASKING.
  ValueRequests(Requests& out, bool old_target) : out_(out), old_target_(old_target) {}

  // Adds a value in one piece. Short strings share one request until flush(), so they must be of one slot.
  void add(Database db, const store::Entry& entry) {
    select(db);
    old_target_ ? rebuilder_.add_payload("RESTORE-ASKING", entry) : rebuilder_.add_entry(entry);
  }
  void add_removal(Database db, std::string_view key) {
    if (old_target_) out_.add(db, {"ASKING"});
    out_.add(db, {"DEL", key});
  }
  void flush() { rebuilder_.flush(); }

  // Takes one big value in parts, as it was when its walk began.
  store::SnapshotSink& sink_of_walk(Database db) {
    select(db);
    return rebuilder_;
  }

 private:
  void select(Database db) {
    if (db != db_) flush();
    db_ = db;
  }
  void add_request(std::span<const std::string_view> request) override { out_.add(db_, request); }
  void add_request(const resp::RequestBuilder& request) override { out_.add(db_, request); }

  Requests& out_;
  const bool old_target_;
  Database db_;
  types::Rebuilder rebuilder_{*this, types::Rebuilder::Keys::kMayExist};
};

}  // namespace guccho::migration
