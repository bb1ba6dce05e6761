// Moving elements from the end of one list to the end of another: LMOVE, RPOPLPUSH, their blocking forms, and LMOVEM.
#include <string>

#include "node/commands/element_move.h"
#include "node/commands/room.h"
#include "node/commands/times.h"
#include "node/types/list/commands/handlers.h"
#include "node/types/list/commands/list_ends.h"

namespace guccho::commands::handlers {
namespace {

using store::Entry;
using store::KeyRef;
using store::ListEnd;
using store::ListValue;
using store::ListView;

// The element goes round within one list.
void rotate(Context& c, const KeyRef& key, Entry* entry, ListEnd from, ListEnd to) {
  const ListView view(*entry);
  store::IntText scratch;
  const std::string text(view.at(from == ListEnd::kHead ? 0 : view.size() - 1).element().text(scratch));
  c.reply.bulk(text);
  ListValue list(c.data(key), key, entry);
  list.pop(from, 1);
  list.push(to, text);
  c.changed(key.bytes, config::kNotifyList, names_of(to).push_event);
  c.changed(key.bytes, config::kNotifyList, names_of(from).pop_event);
}

// From the list at argument 1, which is there, to the one at argument 2. False after an error reply.
bool move_element(Context& c, Entry* source, ListEnd from, ListEnd to) {
  const KeyRef source_key = c.key(1);
  const KeyRef target_key = c.key(2);
  if (source_key.bytes == target_key.bytes) {
    rotate(c, source_key, source, from, to);
    return true;
  }
  Entry* target = c.find_for_write(target_key);
  if (!is_list_or_missing(c, target)) return false;
  const ListView view(*source);
  store::IntText scratch;
  ListValue(c.data(target_key), target_key, target)
      .push(to, view.at(from == ListEnd::kHead ? 0 : view.size() - 1).element().text(scratch));
  if (target == nullptr) c.created(target_key.bytes);
  c.changed(target_key.bytes, config::kNotifyList, names_of(to).push_event);
  take(c, source_key, source, from, 1);  // and replies with it
  return true;
}

void move(Context& c, ListEnd from, ListEnd to) {
  Entry* source = c.find_for_write(c.key(1));
  if (source == nullptr) return c.reply.null();
  if (is_list_or_missing(c, source)) move_element(c, source, from, to);
}

// False when it waits, or answered without having moved anything.
bool move_or_wait(Context& c, ListEnd from, ListEnd to, std::string_view timeout_text) {
  const auto timeout = read_block_timeout(c, timeout_text);
  if (!timeout) return false;
  Entry* source = c.find_for_write(c.key(1));
  if (!is_list_or_missing(c, source)) return false;
  if (source != nullptr) return move_element(c, source, from, to);
  if (c.may_block()) {
    c.block({.keys = c.args.subspan(1, 1), .type = store::Type::kList, .timeout = *timeout});
  } else {
    c.reply.null();
  }
  return false;
}

// False after an error reply.
bool has_valid_count(Context& c) {
  if (c.argc() == 5) return true;
  const auto is = [&c](size_t at, std::string_view word) { return equals_ignore_case(word, c.arg(at)); };
  const bool has_words = c.argc() == 8 && (is(5, "count") || is(5, "exactly")) && (is(7, "obo") || is(7, "bulk"));
  if (has_words && parse_integer(c.arg(6)).value_or(0) > 0) return true;
  has_words ? c.reply.error("ERR count should be greater than 0") : c.syntax_error();
  return false;
}

std::vector<std::string> copy_from_end(const ListView& list, ListEnd end, size_t count) {
  std::vector<std::string> texts;
  texts.reserve(count);
  store::IntText scratch;
  store::ListCursor at = list.at(end == ListEnd::kHead ? 0 : list.size() - 1);
  for (; texts.size() < count; end == ListEnd::kHead ? at.next() : at.previous()) texts.emplace_back(at.element().text(scratch));
  return texts;
}

}  // namespace

// The log gets a pop and a push, which every replica knows.
void lmovem(Context& c) {
  const auto from = read_end(c, c.arg(3));
  const auto to = from ? read_end(c, c.arg(4)) : std::nullopt;
  if (!from || !to || !has_valid_count(c)) return;
  const ElementsMove move(c.args);
  const KeyRef source_key = c.key(1);
  const KeyRef target_key = c.key(2);
  Entry* source = c.find_for_write(source_key);
  if (!is_list_or_missing(c, source)) return;
  const size_t size = source != nullptr ? ListView(*source).size() : 0;
  const auto count = static_cast<size_t>(move.count_of(static_cast<int64_t>(size)));
  if (count == 0) return move.write_reply(c.reply, {});
  Entry* target = c.find_for_write(target_key);
  constexpr uint64_t kCopies = kReplyCopies + 3;  // also here, in the destination and in the log
  if (!is_list_or_missing(c, target) || !check_room_to_pop(c, source_key, *source, count, size, kCopies)) return;

  const std::vector<std::string> texts = copy_from_end(ListView(*source), *from, count);
  const std::vector<std::string_view> taken(texts.begin(), texts.end());
  const std::vector<std::string_view> push = move.put(taken);
  move.write_reply(c.reply, taken);
  const bool is_one_list = source_key.bytes == target_key.bytes;
  const bool empties_source = count == size && !is_one_list;
  ListValue list(c.data(target_key), target_key, target);
  if (is_one_list) list.pop(*from, count);
  list.push(*to, std::span(push).subspan(2));
  if (empties_source) {
    c.data(source_key).erase(source_key);
  } else if (!is_one_list) {
    ListValue(c.data(source_key), source_key, source).pop(*from, count);
  }
  if (target == nullptr) c.created(target_key.bytes);
  c.changed(target_key.bytes, config::kNotifyList, names_of(*to).push_event);
  c.changed(source_key.bytes, config::kNotifyList, names_of(*from).pop_event);
  if (empties_source) c.changed(source_key.bytes, config::kNotifyGeneric, "del");
  c.replicate_together([&] {
    c.replicate_as(move.take());
    c.replicate_as(push);
    // The pop has removed the key there, with its expiry.
    const Entry* kept = is_one_list && count == size ? c.data(target_key).find(target_key) : nullptr;
    store::IntText millis;
    if (kept != nullptr && kept->expiry()) c.replicate_as({"PEXPIREAT", target_key.bytes, print_millis(*kept->expiry(), millis)});
  });
}

void lmove(Context& c) {
  const auto from = read_end(c, c.arg(3));
  const auto to = from ? read_end(c, c.arg(4)) : std::nullopt;
  if (to) move(c, *from, *to);
}

void rpoplpush(Context& c) {
  move(c, ListEnd::kTail, ListEnd::kHead);
}

// Replicated without the waiting.
void blmove(Context& c) {
  const auto from = read_end(c, c.arg(3));
  const auto to = from ? read_end(c, c.arg(4)) : std::nullopt;
  if (!to || !move_or_wait(c, *from, *to, c.arg(5))) return;
  c.replicate_as({"LMOVE", c.arg(1), c.arg(2), names_of(*from).side, names_of(*to).side});
}

void brpoplpush(Context& c) {
  if (!move_or_wait(c, ListEnd::kTail, ListEnd::kHead, c.arg(3))) return;
  c.replicate_as({"RPOPLPUSH", c.arg(1), c.arg(2)});
}

}  // namespace guccho::commands::handlers
