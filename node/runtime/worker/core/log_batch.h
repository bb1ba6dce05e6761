// What a worker has written since it last appended to the replication log.
//
// A *unit* (a transaction, a script) becomes one transaction of the log. So do requests for other databases than 0,
// which stand between SELECT n and SELECT 0. Wherever a reader may stop, the log is in database 0.
#pragma once

#include <span>
#include <string>
#include <string_view>

#include "node/outcomes/record.h"
#include "node/resp/buffer.h"
#include "node/slots/slots.h"

namespace guccho::runtime {

class LogBatch {
 public:
  enum class Wrap : uint8_t { kAlways, kIfSeveral };

  void add(Database db, std::span<const std::string_view> request);

  // Units may be nested; the outermost counts.
  void begin_unit(Wrap wrap);
  void end_unit();
  // Forgets what the open unit has so far.
  void empty_unit();
  bool is_in_unit() const { return depth_ != 0; }

  // The replies to forwarded writes that are finished. They go into the log in front of the writes.
  outcomes::Entries& outcomes() { return outcomes_; }
  // Their record as a request. Valid until the next call.
  std::string_view record_of_outcomes(uint64_t lineage);

  size_t size() const { return bytes_.size(); }
  bool empty() const { return bytes_.empty() && outcomes_.empty(); }
  // All but the open unit.
  std::string_view finished() const { return bytes_.view().substr(0, depth_ == 0 ? size() : unit_begin_); }
  // Whether the batch has more than PINGs, which carry records.
  bool has_write() const { return has_write_; }
  void consume_finished();
  size_t memory() const { return bytes_.capacity(); }
  void free_spare_room() { bytes_.shrink(0); }

 private:
  void select(Database db);
  void add_alone(Database db, std::span<const std::string_view> request);

  resp::Buffer bytes_;
  outcomes::Entries outcomes_;
  std::string record_;
  resp::Buffer record_request_;
  Database db_;
  size_t depth_ = 0;
  size_t unit_begin_ = 0;
  size_t unit_requests_ = 0;
  Wrap wrap_ = Wrap::kAlways;
  bool has_write_ = false;
  // The transaction that add_alone() made last: the next request of its database joins it, if nothing came between.
  Database last_db_;
  size_t last_end_ = 0;
};

}  // namespace guccho::runtime
