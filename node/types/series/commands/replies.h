// Samples, labels and ranges in replies.
#pragma once

#include "node/base/result.h"
#include "node/resp/writer.h"
#include "node/types/series/range.h"

namespace guccho::series {

// An array of the time and the values.
void reply_row(resp::ReplyWriter& reply, Time time, std::span<const double> values);
// The newest sample, or an empty array.
void reply_newest(resp::ReplyWriter& reply, const Series& series, std::optional<Sample> latest);

// A map in RESP3, and an array of pairs in RESP2.
void begin_labels(resp::ReplyWriter& reply, size_t count);
void reply_label(resp::ReplyWriter& reply, std::string_view name, std::optional<std::string_view> value);
void reply_all_labels(resp::ReplyWriter& reply, const Series& series);

// With EMPTY, a few bytes of data can ask for any number of rows. This counts them over all series of a command.
class EmptyRows {
 public:
  // Returns false if there are too many.
  bool admit(bool is_empty) { return !is_empty || ++count_ <= kMost; }
  Status status() const;

 private:
  static constexpr uint64_t kMost = 1'000'000;
  uint64_t count_ = 0;
};

}  // namespace guccho::series
