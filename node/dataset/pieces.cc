// The order of a snapshot's pieces, and how much of them may wait.
#include "node/dataset/pieces.h"

#include <iterator>
#include <utility>

#include "node/base/growth.h"

namespace guccho::dataset {
namespace {

size_t bytes_of(const rdb::Chunks& chunks) {
  size_t bytes = 0;
  for (const std::string& chunk : chunks) bytes += chunk.size();
  return bytes;
}

void append(rdb::Chunks& to, rdb::Chunks from) {
  to.insert(to.end(), std::make_move_iterator(from.begin()), std::make_move_iterator(from.end()));
}

}  // namespace

Pieces::State Pieces::state(size_t worker) const {
  std::lock_guard lock(mutex_);
  if (cancelled_ || over_) return State::kOver;
  if (ready_bytes_ > limits_.pause) return State::kWait;
  // The open value's worker goes on, or what waits behind that value would wait for ever.
  if (open_ && *open_ != worker && held_bytes_ > limits_.pause) return State::kWait;
  return State::kGo;
}

void Pieces::add(rdb::Chunks records) {
  const size_t bytes = bytes_of(records);
  note_growth(bytes);
  std::lock_guard lock(mutex_);
  // Without what is added, as it may be a single value of any size.
  if (ready_bytes_ + held_bytes_ > limits_.abort) over_ = true;
  append(open_ ? held_ : ready_, std::move(records));
  (open_ ? held_bytes_ : ready_bytes_) += bytes;
  count();
}

bool Pieces::open(size_t worker) {
  std::lock_guard lock(mutex_);
  if (!open_) open_ = worker;
  return *open_ == worker;
}

void Pieces::add_part(rdb::Chunks part, bool last) {
  const size_t bytes = bytes_of(part);
  std::lock_guard lock(mutex_);
  if (ready_bytes_ + held_bytes_ > limits_.abort) over_ = true;
  append(ready_, std::move(part));
  ready_bytes_ += bytes;
  if (last) {
    open_.reset();
    append(ready_, std::exchange(held_, {}));
    ready_bytes_ += std::exchange(held_bytes_, 0);
  }
  count();
}

// Nobody takes the pieces of a snapshot that is over.
void Pieces::count() {
  if (over_) {
    ready_ = {};
    held_ = {};
    ready_bytes_ = held_bytes_ = 0;
  }
  memory_.hold(ready_bytes_ + held_bytes_);
}

void Pieces::finished() {
  std::lock_guard lock(mutex_);
  --workers_left_;
}

void Pieces::give_up() {
  std::lock_guard lock(mutex_);
  over_ = true;
  count();
}

std::optional<Pieces::Taken> Pieces::take() {
  std::lock_guard lock(mutex_);
  if (over_) return std::nullopt;
  Taken taken{.pieces = std::exchange(ready_, {}), .last = workers_left_ == 0, .bytes = std::exchange(ready_bytes_, 0)};
  count();
  return taken;
}

void Pieces::cancel() {
  std::lock_guard lock(mutex_);
  cancelled_ = true;
}

size_t Pieces::bytes() const {
  std::lock_guard lock(mutex_);
  return ready_bytes_ + held_bytes_;
}

}  // namespace guccho::dataset
