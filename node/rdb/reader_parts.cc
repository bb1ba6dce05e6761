// The reader's way with big values: collections in parts, and long strings as they arrive.
#include <fmt/core.h>

#include "node/rdb/reader.h"

namespace guccho::rdb {

// Each part has a copy of the key, so a long key makes the parts longer.
bool Reader::is_part_full(size_t bytes) const {
  return in_parts_ && bytes >= in_parts_->bytes + record_.key.size();
}

Status Reader::deliver_part(Value&& value) {
  if (std::get<std::unique_ptr<Image>>(value)->empty()) return {};
  return sink_.record({.key = record_.key,
                       .value = std::move(value),
                       .first = std::exchange(record_.first, false),
                       .last = false,
                       .elements = std::exchange(elements_, 0)});
}

Status Reader::begin_long_string(LongString string, size_t head_size) {
  if (offset_ + head_size + string.input_left() > in_parts_->stream_bytes) {
    return fail(fmt::format("the stream ends early, inside a string of {} bytes", string.size()));
  }
  Long& begun = long_.emplace(Long{.string = std::move(string), .unit = buffer_.substr(taken_, head_size)});
  const Shape shape = type_->shape;
  const bool is_value = type_->type == static_cast<uint8_t>(ValueType::kString);
  const bool is_plain_element = shape == Shape::kPairs || shape == Shape::kTimedPairs || shape == Shape::kStrings ||
                                (shape == Shape::kNodes && begun.unit.front() == static_cast<char>(Container::kPlain));
  if (in_parts_->drops_long_elements && (is_value || is_plain_element)) {
    begun.dropped = is_plain_element;
    return {};
  }
  if (Status s = sink_.make_room(begun.string.size()); !s) return s;
  if (!is_value) begun.decoded.reserve(begun.string.size());
  return {};
}

Result<bool> Reader::step_in_long_string() {
  const Result<size_t> taken =
      long_->string.decode(std::string_view(buffer_).substr(taken_), in_parts_->bytes, long_->decoded);
  if (!taken) return at_offset(taken.error());
  if (*taken == 0) return false;
  pass(*taken);
  if (long_->dropped) long_->decoded.clear();
  const bool done = long_->string.done();
  Status status;
  if (type_->type != static_cast<uint8_t>(ValueType::kString)) {
    if (done) status = end_long_element();
  } else if (done) {
    // A string that came in one step is no part.
    record_.value = record_.first ? Value(std::move(long_->decoded)) : take_string_part();
    long_.reset();
    state_ = State::kOpcode;
    status = deliver();
  } else if (is_part_full(long_->decoded.size())) {
    status = deliver_part(take_string_part());
  }
  if (!status) return at_offset(status.error());
  return true;
}

// Any bytes are a valid string, so the codec cannot fail.
Value Reader::take_string_part() {
  ValueParts part{.whole_size = long_->string.size()};
  part.strings.push_back(std::exchange(long_->decoded, {}));
  return type_->codec->decode(*type_, part).value();
}

// Reads the element's unit again, now with its string.
Status Reader::end_long_element() {
  Long whole = std::move(*long_);
  long_.reset();
  Input in(whole.unit);
  in.continue_with(whole.decoded);
  return read_unit(in);
}

}  // namespace guccho::rdb
