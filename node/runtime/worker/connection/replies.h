// A client's output: the bytes that are ready, the places of replies that are outstanding, and CLIENT REPLY.
#pragma once

#include <memory>

#include "node/resp/buffer.h"
#include "node/runtime/worker/connection/client_state.h"
#include "node/runtime/worker/connection/reply_order.h"

namespace guccho::runtime {

class Replies {
 public:
  explicit Replies(ClientState& client) : client_(client) {}

  // Where the reply of the command that runs now goes: behind everything that is outstanding, or nowhere while replies
  // are off.
  resp::Buffer& target() {
    if (!client_.muted()) [[likely]]
      return tail();
    if (!muted_) muted_ = std::make_unique<resp::Buffer>();
    return *muted_;
  }
  // Behind everything that is outstanding.
  resp::Buffer& tail() { return order_.empty() ? ready_ : order_.behind(); }
  // Ahead of everything that is outstanding.
  resp::Buffer& ready() { return ready_; }
  const resp::Buffer& ready() const { return ready_; }

  // Reserves the next place in the order for a reply that comes from elsewhere.
  uint64_t reserve() { return order_.reserve(client_.muted()); }
  // As ReplyOrder::fill().
  bool fill(uint64_t sequence, std::string_view bytes, ReplyOrder::Source source) {
    return order_.fill(sequence, bytes, ready_, source);
  }
  void revoke(uint64_t sequence) { order_.revoke(sequence); }
  const ReplyOrder& outstanding() const { return order_; }

  // Around a command that runs while replies are off: one that turns them on is answered, and one that (un)subscribes.
  void begin_muted() {
    client_.sent_anyhow = false;
    if (muted_) muted_->clear();
  }
  void end_muted() {
    constexpr size_t kKeptBytes = 16 * 1024;
    if (!muted_) return;
    if (!client_.muted() || client_.sent_anyhow) tail().append(muted_->view());
    muted_->clear();
    muted_->shrink(kKeptBytes);
  }

  // The command that is dispatched now reads or writes this node's data.
  void note_use_of_data() { data_used_until_ = order_.next() + 1; }
  // Whether output that was not judged yet, or is still to come, may tell of this node's data.
  bool shows_data() const { return data_used_until_ != 0; }
  // All ready output is judged, and each later reply has its place in the order.
  void end_use_of_data() {
    if (order_.empty() || order_.first() >= data_used_until_) data_used_until_ = 0;
  }

  size_t bytes() const { return ready_.size() + order_.bytes(); }
  size_t capacity() const { return ready_.capacity() + order_.bytes(); }
  // Gives the memory above `limit` back, if no output is ready.
  void shrink(size_t limit) {
    ready_.shrink(limit);
    order_.shrink();
  }

 private:
  ClientState& client_;
  resp::Buffer ready_;
  ReplyOrder order_;
  std::unique_ptr<resp::Buffer> muted_;  // replies of commands while replies are off, to be forgotten
  uint64_t data_used_until_ = 0;         // the places in the order before this one may show data; 0: none
};

}  // namespace guccho::runtime
