// MULTI, EXEC and SELECT around requests.
#include "node/runtime/worker/core/log_batch.h"

#include <algorithm>
#include <string>

#include "node/base/copy.h"
#include "node/base/memory_limit.h"
#include "node/commands/log_notes.h"
#include "node/resp/writer.h"

namespace guccho::runtime {

namespace {

constexpr std::string_view kBackToDatabase0 = "*2\r\n$6\r\nSELECT\r\n$1\r\n0\r\n*1\r\n$4\r\nEXEC\r\n";

}  // namespace

void LogBatch::add(Database db, std::span<const std::string_view> request) {
  has_write_ = has_write_ || !commands::is_log_note(request);
  if (db != db_) [[unlikely]] {
    if (depth_ == 0) return add_alone(db, request);
    select(db);
  }
  resp::append_request(bytes_, request);
  ++unit_requests_;
}

void LogBatch::select(Database db) {
  const std::string number = std::to_string(db.value);
  const std::string_view request[] = {"SELECT", number};
  resp::append_request(bytes_, request);
  ++unit_requests_;
  db_ = db;
}

void LogBatch::add_alone(Database db, std::span<const std::string_view> request) {
  // A replica holds a transaction back until it is whole.
  constexpr size_t kMostJoined = 256;
  if (last_db_ == db && last_end_ == size() && unit_requests_ < kMostJoined) {
    bytes_.truncate(size() - kBackToDatabase0.size());
  } else {
    unit_requests_ = 0;
    bytes_.append(resp::kMultiRequest);
    select(db);
  }
  resp::append_request(bytes_, request);
  ++unit_requests_;
  bytes_.append(kBackToDatabase0);
  db_ = Database();
  last_db_ = db;
  last_end_ = size();
}

void LogBatch::begin_unit(Wrap wrap) {
  if (depth_++ != 0) return;
  unit_begin_ = size();
  unit_requests_ = 0;
  wrap_ = wrap;
}

void LogBatch::end_unit() {
  if (--depth_ != 0 || unit_requests_ <= (wrap_ == Wrap::kAlways ? 0 : 1)) return;
  if (db_ != Database()) select(Database());
  copy_bytes(resp::kMultiRequest, bytes_.open_gap(unit_begin_, resp::kMultiRequest.size()));
  bytes_.append(resp::kExecRequest);
}

void LogBatch::empty_unit() {
  bytes_.truncate(unit_begin_);
  unit_requests_ = 0;
  db_ = Database();
}

std::string_view LogBatch::record_of_outcomes(uint64_t lineage) {
  record_.clear();
  outcomes::print_batch(record_,
                        {.lineage = lineage, .covered_bytes = finished().size(), .entries = outcomes_.bytes()});
  const std::string_view request[] = {"PING", record_};
  record_request_.clear();
  resp::append_request(record_request_, request);
  return record_request_.view();
}

void LogBatch::consume_finished() {
  if (!outcomes_.empty()) {
    outcomes_.clear();
    record_request_.clear();
    record_request_.shrink(outcomes::kLongestReply);
    if (record_.capacity() > outcomes::kLongestReply) std::string().swap(record_);
  }
  bytes_.consume(finished().size());
  has_write_ = has_write_ && !bytes_.empty();
  bytes_.shrink(most_spare_bytes());
  unit_begin_ = 0;
  last_db_ = Database();
}

}  // namespace guccho::runtime
