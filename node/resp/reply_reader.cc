// Reading the parts of a reply in place.
#include "node/resp/reply_reader.h"

#include <algorithm>
#include <charconv>

#include "node/resp/reply_framer.h"

namespace guccho::resp {

namespace {

struct ReplyHead {
  int64_t number = 0;
  size_t size = 0;  // of the first line, with its end
};

ReplyHead head_of(std::string_view reply) {
  // Most lengths have one digit or two.
  if (reply.size() >= 5 && reply[1] != '-') {
    if (reply[2] == '\r') return {reply[1] - '0', 4};
    if (reply[3] == '\r') return {10 * (reply[1] - '0') + reply[2] - '0', 5};
  }
  ReplyHead head;
  const char* end = std::from_chars(reply.begin() + 1, reply.end(), head.number).ptr;
  head.size = std::min(reply.size(), static_cast<size_t>(end - reply.begin()) + 2);
  return head;
}

size_t size_of_first(std::string_view replies) {
  if (replies.starts_with('$')) {
    const ReplyHead head = head_of(replies);
    return head.size + (head.number < 0 ? 0 : static_cast<size_t>(head.number) + 2);
  }
  if (replies.starts_with('_') || replies.starts_with(':')) return replies.find('\n') + 1;
  ReplyFramer framer(kAnyReply);
  return framer.next(replies) == FrameStatus::kReply ? framer.size() : replies.size();
}

}  // namespace

std::string_view text_of(std::string_view reply) {
  constexpr size_t kFormat = 4;  // "txt:"
  if (reply.starts_with('+') || reply.starts_with('-')) return reply.substr(1, reply.size() - 3);
  if (!reply.starts_with('$') && !reply.starts_with('=')) return {};
  const ReplyHead head = head_of(reply);
  const std::string_view text = reply.substr(head.size, static_cast<size_t>(std::max<int64_t>(head.number, 0)));
  return reply.starts_with('=') ? text.substr(std::min(kFormat, text.size())) : text;
}

int64_t integer_of(std::string_view reply) {
  return reply.starts_with(':') ? head_of(reply).number : 0;
}

Elements::Elements(std::string_view reply) {
  if (!reply.starts_with('*') && !reply.starts_with('~') && !reply.starts_with('>')) return;
  const ReplyHead head = head_of(reply);
  rest_ = reply.substr(head.size);
  left_ = static_cast<size_t>(std::max<int64_t>(head.number, 0));
}

std::string_view Elements::next() {
  if (left_ == 0) return {};
  const std::string_view element = --left_ == 0 ? rest_ : rest_.substr(0, size_of_first(rest_));
  rest_.remove_prefix(element.size());
  return element;
}

}  // namespace guccho::resp
