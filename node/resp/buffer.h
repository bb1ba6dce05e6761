// A growable byte buffer for replies and reads: appends without zeroing, consumes from the front without copying.
#pragma once

#include <cstdlib>
#include <cstring>
#include <string_view>
#include <utility>

namespace guccho::resp {

class Buffer {
 public:
  // pour() copies fewer bytes as append() does.
  static constexpr size_t kLeastPoured = size_t{2} << 20;

  Buffer() = default;
  // With room for exactly so many bytes.
  explicit Buffer(size_t capacity);
  Buffer(Buffer&& o) noexcept { swap(o); }
  Buffer& operator=(Buffer&& o) noexcept {
    swap(o);
    return *this;
  }
  Buffer(const Buffer&) = delete;
  Buffer& operator=(const Buffer&) = delete;
  ~Buffer() { std::free(data_); }

  const char* data() const { return data_ + begin_; }
  size_t size() const { return end_ - begin_; }
  bool empty() const { return begin_ == end_; }
  size_t capacity() const { return capacity_; }
  std::string_view view() const { return {data(), size()}; }

  // Room for `n` more bytes; write there, then commit them.
  char* reserve(size_t n) {
    if (capacity_ - end_ < n) grow(n);
    return data_ + end_;
  }
  size_t spare() const { return capacity_ - end_; }
  void commit(size_t n) { end_ += n; }

  void append(std::string_view bytes) {
    if (bytes.empty()) return;
    std::memcpy(reserve(bytes.size()), bytes.data(), bytes.size());
    end_ += bytes.size();
  }
  // Appends bytes that nobody reads again. The pages of a long source go back to the system during the copy, so the
  // bytes never take their memory twice.
  void pour(std::string_view bytes) { bytes.size() < kLeastPoured ? append(bytes) : pour_long(bytes); }
  void push_back(char c) {
    *reserve(1) = c;
    ++end_;
  }
  // Makes room for n bytes at offset `at`, for a header whose content is known only after what follows it.
  char* open_gap(size_t at, size_t n) {
    reserve(n);
    char* p = data_ + begin_ + at;
    std::memmove(p + n, p, size() - at);
    end_ += n;
    return p;
  }
  // Forgets the first n bytes.
  void consume(size_t n) {
    begin_ += n;
    if (begin_ == end_) begin_ = end_ = 0;
  }
  // Forgets all bytes after the first n.
  void truncate(size_t n) { end_ = begin_ + n; }
  void clear() { begin_ = end_ = 0; }
  // Gives memory above `limit` back when empty, so that one large request does not pin it.
  void shrink(size_t limit) {
    if (!empty() || capacity_ <= limit) return;
    std::free(data_);
    data_ = nullptr;
    capacity_ = begin_ = end_ = 0;
  }
  // Gives memory back when the content takes less than half of it. The content moves.
  void fit();
  void swap(Buffer& o) noexcept {
    std::swap(data_, o.data_);
    std::swap(begin_, o.begin_);
    std::swap(end_, o.end_);
    std::swap(capacity_, o.capacity_);
  }

 private:
  void pour_long(std::string_view bytes);
  void grow(size_t n);
  void move_to_front();
  void reallocate(size_t capacity);

  char* data_ = nullptr;
  size_t begin_ = 0;
  size_t end_ = 0;
  size_t capacity_ = 0;
};

}  // namespace guccho::resp
