// LMOVE, SMOVE and their kin as one step at each key. The router, slot moves and imports use these steps where the two
// keys have different owners.
#pragma once

#include <algorithm>
#include <array>
#include <optional>
#include <span>
#include <string_view>
#include <vector>

#include "node/commands/numbers.h"
#include "node/commands/text.h"
#include "node/resp/writer.h"
#include "node/store/entry.h"

namespace guccho::commands {

// The views point into the command's arguments, which must be valid.
struct ElementMove {
  // Reads at the source what `take` would answer, and changes nothing.
  std::array<std::string_view, 3> peek;
  // Removes the element from the source.
  std::vector<std::string_view> take;
  std::string_view put_command;
  std::string_view destination;
  // The element, if the arguments name it. Otherwise it is the reply to `peek` and to `take`.
  std::optional<std::string_view> named = {};
  // Without `named`: finds the element in the destination's value, just after the command has run.
  std::string_view (*find_moved)(const store::Entry& entry, store::IntText& scratch) = nullptr;

  // Adds the element to the destination.
  std::array<std::string_view, 3> put(std::string_view element) const { return {put_command, destination, element}; }
};

// LMOVEM, whose arguments must be valid, as a pop and a push.
class ElementsMove {
 public:
  explicit ElementsMove(std::span<const std::string_view> args)
      : args_(args), from_head_(is(3, "left")), to_head_(is(4, "left")) {}

  // How many elements it moves out of so many.
  int64_t count_of(int64_t size) const {
    const int64_t wanted = parse_integer(count_text()).value_or(0);
    return is_exact() && size < wanted ? 0 : std::min(size, wanted);
  }
  bool is_exact() const { return is(5, "exactly"); }
  std::array<std::string_view, 3> take() const { return {from_head_ ? "LPOP" : "RPOP", args_[1], count_text()}; }
  // The elements are in the order of take()'s reply.
  std::vector<std::string_view> put(std::span<const std::string_view> taken) const {
    std::vector<std::string_view> words{to_head_ ? "LPUSH" : "RPUSH", args_[2]};
    words.insert(words.end(), taken.begin(), taken.end());
    if (is(7, "bulk") && from_head_ == to_head_) std::reverse(words.begin() + 2, words.end());
    return words;
  }
  // The command's reply, which has the elements in the order of the destination.
  void write_reply(resp::ReplyWriter& reply, std::span<const std::string_view> taken) const {
    if (taken.empty() && is_exact()) return reply.null();
    const std::vector<std::string_view> pushed = put(taken);
    reply.array(taken.size());
    for (size_t i = 0; i < taken.size(); ++i) reply.bulk(pushed[to_head_ ? pushed.size() - 1 - i : 2 + i]);
  }

 private:
  bool is(size_t at, std::string_view word) const { return at < args_.size() && equals_ignore_case(word, args_[at]); }
  std::string_view count_text() const { return args_.size() > 6 ? args_[6] : "1"; }

  std::span<const std::string_view> args_;
  bool from_head_;
  bool to_head_;
};

}  // namespace guccho::commands
