// Places of replies that are to come.
#include "node/runtime/worker/connection/reply_order.h"

#include <algorithm>
#include <utility>

namespace guccho::runtime {

namespace {

constexpr size_t kFirstPlaces = 16;
constexpr size_t kKeptPlaces = 64;
constexpr size_t kKeptBytes = 16 * 1024;
constexpr size_t kMostEarlyBytes = 4096;

}  // namespace

uint64_t ReplyOrder::reserve(bool drop) {
  if (count_ == ring_.size()) grow();
  const uint64_t place = first_ + count_++;
  Place& p = at(place);
  p.start = passed_ + behind_.size();
  p.done = false;
  p.drop = drop;
  p.offset = p.size = 0;
  return place;
}

void ReplyOrder::grow() {
  std::vector<Place> larger(std::max(kFirstPlaces, 2 * ring_.size()));
  for (uint64_t place = first_; place < first_ + count_; ++place) {
    larger[place & (larger.size() - 1)] = std::move(at(place));
  }
  ring_ = std::move(larger);
}

bool ReplyOrder::fill(uint64_t place, std::string_view reply, resp::Buffer& out, Source source) {
  if (place < first_ || place - first_ >= count_) return false;
  Place& p = at(place);
  if (p.done) return false;
  p.done = true;
  if (p.drop) reply = {};
  if (place == first_) {
    source == Source::kSpent ? out.pour(reply) : out.append(reply);
    leave(out);
    return true;
  }
  filled_bytes_ += reply.size();
  if (early_.size() + reply.size() <= kMostEarlyBytes) {
    p.offset = static_cast<uint16_t>(early_.size());
    p.size = static_cast<uint16_t>(reply.size());
    early_.append(reply);
    early_bytes_ += reply.size();
  } else {
    p.text = std::make_unique<resp::Buffer>(reply.size());
    source == Source::kSpent ? p.text->pour(reply) : p.text->append(reply);
  }
  return false;
}

void ReplyOrder::revoke(uint64_t place) {
  if (place < first_ || place - first_ >= count_) return;
  Place& p = at(place);
  filled_bytes_ -= p.text ? p.text->size() : p.size;
  early_bytes_ -= std::exchange(p.size, 0);
  if (early_bytes_ == 0) early_.clear();
  p.text.reset();
  p.done = false;
}

// The reply of the first place is in `out`. Appends the replies that may follow it.
void ReplyOrder::leave(resp::Buffer& out) {
  for (;;) {
    ++first_;
    --count_;
    const size_t follow = count_ == 0 ? behind_.size() : static_cast<size_t>(at(first_).start - passed_);
    out.pour(behind_.view().substr(0, follow));
    behind_.consume(follow);
    passed_ += follow;
    if (count_ == 0 || !at(first_).done) return;
    Place& p = at(first_);
    if (!p.text && p.size == 0) continue;
    const std::string_view reply = p.text ? p.text->view() : early_.view().substr(p.offset, p.size);
    filled_bytes_ -= reply.size();
    out.pour(reply);
    p.text.reset();
    early_bytes_ -= p.size;
    if (early_bytes_ == 0) early_.clear();
  }
}

void ReplyOrder::shrink() {
  behind_.shrink(kKeptBytes);
  early_.shrink(0);
  if (count_ > 0 || ring_.size() <= kKeptPlaces) return;
  ring_ = std::vector<Place>();
}

}  // namespace guccho::runtime
