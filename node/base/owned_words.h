// A copy of a request's words in one allocation: first their views, and then their bytes.
#pragma once

#include <cstddef>
#include <memory>
#include <span>
#include <string_view>
#include <utility>

namespace guccho {

// It converts to a span of its views, which stay valid when it is moved.
class OwnedWords {
 public:
  OwnedWords() = default;
  explicit OwnedWords(std::span<const std::string_view> words) {
    for (const std::string_view word : words) bytes_ += word.size();
    block_.reset(::operator new(words.size_bytes() + bytes_));
    auto* view = static_cast<std::string_view*>(block_.get());
    views_ = {view, words.size()};
    char* text = static_cast<char*>(block_.get()) + words.size_bytes();
    for (const std::string_view word : words) {
      std::construct_at(view++, text, word.size());
      text += word.copy(text, word.size());
    }
  }
  OwnedWords(const OwnedWords& other) : OwnedWords(other.views_) {}
  OwnedWords(OwnedWords&& other) noexcept
      : block_(std::move(other.block_)),
        views_(std::exchange(other.views_, {})),
        bytes_(std::exchange(other.bytes_, 0)) {}
  OwnedWords& operator=(OwnedWords other) noexcept {
    std::swap(block_, other.block_);
    std::swap(views_, other.views_);
    std::swap(bytes_, other.bytes_);
    return *this;
  }
  ~OwnedWords() = default;

  const std::string_view* begin() const { return views_.data(); }
  const std::string_view* end() const { return views_.data() + views_.size(); }
  size_t size() const { return views_.size(); }
  std::string_view operator[](size_t index) const { return views_[index]; }
  // Of the words alone.
  size_t bytes() const { return bytes_; }

 private:
  struct Free {
    void operator()(void* block) const { ::operator delete(block); }
  };

  std::unique_ptr<void, Free> block_;
  std::span<const std::string_view> views_;
  size_t bytes_ = 0;
};

}  // namespace guccho
