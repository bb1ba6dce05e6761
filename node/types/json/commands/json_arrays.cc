// The commands that change arrays.
#include "node/types/json/commands/each_match.h"
#include "node/types/json/commands/handlers.h"

namespace guccho::json::handlers {
namespace {

// `change(Target, count)` gets only arrays.
template <class Change>
bool change_each_array(Call& call, const Change& change) {
  return call.read_path(2) && change_each_match(call, [&](const Target& target) {
           const bool is_array = target.value.kind() == Kind::kArray;
           if (is_array) change(target, target.value.count());
           return is_array;
         });
}

// A negative index counts from the end. The array is not empty.
uint32_t nearest_position(int64_t index, uint32_t count) {
  return static_cast<uint32_t>(std::clamp<int64_t>(index < 0 ? index + count : index, 0, count - 1));
}

// Without an index, the items go to the end.
void insert_items(Call& call, std::optional<int64_t> index, size_t first_argument) {
  const std::optional<Run> items = call.read_values(first_argument, call.c.argc() - first_argument);
  const auto insert = [&](const Target& array, uint32_t count) {
    const int64_t position = index && *index < 0 ? *index + count : index.value_or(count);
    if (position < 0 || position > count) return call.refuse("index out of bounds");
    call.editor.splice(array.document, {array.location, static_cast<uint32_t>(position), 0, *items});
    pack_integer(array.result, int64_t{count} + items->count);
  };
  if (items && change_each_array(call, insert)) reply_lengths(call, "an array");
}

}  // namespace

void arrappend(Call& call) {
  insert_items(call, std::nullopt, 3);
}

void arrinsert(Call& call) {
  if (const std::optional<int64_t> index = call.read_integer(3)) insert_items(call, index, 4);
}

void arrpop(Call& call) {
  if (call.c.argc() > 4) return call.refuse_arity();
  const std::optional<int64_t> index = call.read_integer(3, -1);
  const auto pop = [&](const Target& array, uint32_t count) {
    if (count == 0) return;
    const Element item = array.value.child(nearest_position(*index, count));
    const size_t bytes = memory_of(item.value);
    // Only a long reply asks for room, and can be refused after the change.
    if (2 * kMostTextPerByte * bytes >= Budget::kBytesPerCheck) call.editor.allow_rollback();
    if (!call.budget.take(bytes)) return;
    pack_copy(array.result, item.value);
    call.editor.splice(array.document, {array.location, item.position, 1});
  };
  if (index && change_each_array(call, pop)) reply_texts(call, "an array");
}

void arrtrim(Call& call) {
  const std::optional<int64_t> start = call.read_integer(3);
  const std::optional<int64_t> stop = call.read_integer(4);
  const auto trim = [&](const Target& array, uint32_t count) {
    const uint32_t begin = count == 0 || *start >= count ? count : nearest_position(*start, count);
    const uint32_t end = count == 0 ? 0 : std::max(begin, nearest_position(*stop, count) + 1);
    call.editor.splice(array.document, {array.location, end, count - end});
    call.editor.splice(array.document, {array.location, 0, begin});
    pack_integer(array.result, end - begin);
  };
  if (start && stop && change_each_array(call, trim)) reply_lengths(call, "an array");
}

}  // namespace guccho::json::handlers
