// The TOPK commands.
#include "node/commands/numbers.h"
#include "node/commands/text.h"
#include "node/types/sketches/commands/chunks.h"
#include "node/types/top_k/buckets.h"
#include "node/types/top_k/commands/handlers.h"

namespace guccho::top_k::handlers {
namespace {

using commands::parse_integer;
using sketches::Sketch;

constexpr std::string_view kNoKey = "TopK: key does not exist";

// Returns null after an error reply.
const Sketch* read_list(Context& c) {
  return sketches::read_sketch(c, c.key(1), store::Type::kTopK, kNoKey);
}

// The items are every `step`th argument. Returns false after an error reply.
bool check_room_for_items(Context& c, const Sketch& list, size_t step) {
  // The names exist in the list with its spare room, while they are packed anew, and in the reply.
  constexpr uint64_t kCopiesOfNames = 5;
  const auto shape = list.head().as<Shape>();
  uint64_t all = 0;
  uint64_t longest = 0;
  for (size_t at = 2; at < c.argc(); at += step) {
    all += c.arg(at).size();
    longest = std::max<uint64_t>(longest, c.arg(at).size());
  }
  if (shape.live_name_bytes + std::min(all, longest * shape.k) > kMaxNameBytes) {
    c.reply.error("TopK: the items of the list would exceed 64 MiB");
    return false;
  }
  const uint64_t pages = (c.argc() - 2) / step * shape.depth + sketches::pages_for(shape.k * sizeof(HeapEntry));
  return commands::check_room(c, list.growth_for(pages) + kCopiesOfNames * (shape.live_name_bytes + all));
}

std::optional<uint32_t> read_increment(std::string_view text) {
  constexpr int64_t kMaxIncrement = 100'000;
  const int64_t increment = parse_integer(text).value_or(-1);
  return increment >= 0 && increment <= kMaxIncrement ? std::optional(static_cast<uint32_t>(increment)) : std::nullopt;
}

// With a step of 2, an increment follows each item. The items before a bad increment count, and its error ends the
// reply.
void add_items(Context& c, size_t step) {
  const store::KeyRef key = c.key(1);
  const store::Entry* entry = c.find_for_write(key);
  if (!sketches::check_type(c, entry, store::Type::kTopK, kNoKey) ||
      !check_room_for_items(c, sketches::sketch_of(*entry), step))
    return;
  const auto increment_at = [&](size_t at) { return step == 1 ? std::optional(1U) : read_increment(c.arg(at + 1)); };
  size_t end = 2;
  while (end < c.argc() && increment_at(end)) end += step;
  c.reply.array((end - 2) / step + (end < c.argc() ? 1 : 0));
  if (end > 2) {
    sketches::Editor list(c.data(), key, *entry);
    for (size_t at = 2; at < end; at += step) {
      const Item item(c.arg(at));
      const std::optional<std::string> expelled = offer(list, item, increase(list, item, *increment_at(at)));
      expelled ? c.reply.bulk(*expelled) : c.reply.null();
    }
    sketches::note_change(c);
  }
  if (end == c.argc()) return;
  c.reply.error(
      "TopK: increment must be an integer greater or equal to 0                            and smaller or equal to "
      "100,000");
}

// Returns 0 for anything but a positive number of 32 bits.
uint64_t read_dimension(std::string_view text) {
  const int64_t number = parse_integer(text).value_or(0);
  return number > 0 && number <= UINT32_MAX ? static_cast<uint64_t>(number) : 0;
}

}  // namespace

void reserve(Context& c) {
  if (c.argc() != 3 && c.argc() != 6) return c.wrong_arity();
  if (c.find_for_write(c.key(1)) != nullptr) return c.reply.error("TopK: key already exists");
  Shape shape{.k = read_dimension(c.arg(2)), .width = 8, .depth = 7, .decay = 0.9};
  if (c.argc() == 6) {
    shape.width = read_dimension(c.arg(3));
    shape.depth = read_dimension(c.arg(4));
    shape.decay = commands::parse_double(c.arg(5)).value_or(0);
  }
  if (shape.k == 0) return c.reply.error("TopK: invalid k");
  if (shape.width == 0) return c.reply.error("TopK: invalid width");
  if (shape.depth == 0) return c.reply.error("TopK: invalid depth");
  if (shape.decay <= 0 || shape.decay > 1) return c.reply.error("TopK: invalid decay value. must be '<= 1' & '> 0'");
  if (!shape.is_valid())
    return c.reply.error("TopK: k is above 100,000, depth is above 4,096, or the buckets need 4 GiB");
  if (sketches::create_key(c, format(), sketches::Head::of(shape)) != nullptr) c.reply.ok();
}

void add(Context& c) {
  add_items(c, 1);
}

void incrby(Context& c) {
  c.argc() % 2 == 0 ? add_items(c, 2) : c.wrong_arity();
}

void query(Context& c) {
  const Sketch* list = read_list(c);
  if (list == nullptr) return;
  const Heap heap(*list);
  c.reply.array(c.argc() - 2);
  for (const std::string_view item : c.args.subspan(2)) c.reply.boolean(heap.find(Item(item)).has_value());
}

void count(Context& c) {
  const Sketch* list = read_list(c);
  if (list == nullptr) return;
  c.reply.array(c.argc() - 2);
  for (const std::string_view item : c.args.subspan(2)) c.reply.integer(estimate(*list, Item(item)));
}

// As in Redis, any beginning of WITHCOUNT will do, and a listed name ends at its first NUL.
void list(Context& c) {
  if (c.argc() > 3) return c.wrong_arity();
  const bool has_counts = c.argc() == 3;
  if (has_counts && !commands::equals_ignore_case(std::string_view("withcount").substr(0, c.arg(2).size()), c.arg(2)))
    return c.reply.error("WITHCOUNT keyword expected");
  const Sketch* sketch = read_list(c);
  if (sketch == nullptr) return;
  const auto shape = sketch->head().as<Shape>();
  if (!commands::check_room(c, commands::kReplyCopies * (shape.live_name_bytes + shape.k * sizeof(HeapEntry)))) return;
  const Heap heap(*sketch);
  std::vector<HeapEntry> entries = heap.entries();
  std::erase_if(entries, [](const HeapEntry& entry) { return entry.count == 0; });
  std::ranges::stable_sort(entries, std::greater(), &HeapEntry::count);
  c.reply.array(entries.size() * (has_counts ? 2 : 1));
  for (const HeapEntry& entry : entries) {
    const std::string name = heap.name_of(entry);
    c.reply.bulk(std::string_view(name).substr(0, name.find('\0')));
    if (has_counts) c.reply.integer(entry.count);
  }
}

void info(Context& c) {
  const Sketch* list = read_list(c);
  if (list == nullptr) return;
  const auto shape = list->head().as<Shape>();
  sketches::reply_figures(c, {{"k", shape.k}, {"width", shape.width}, {"depth", shape.depth}}, 1);
  c.reply.simple("decay");
  c.reply.real(shape.decay);
}

void loadchunk(Context& c) {
  const bool is_tail = parse_integer(c.arg(2)) == sketches::kTailCursor;
  is_tail ? sketches::load_tail_chunk(c, format()) : sketches::load_chunk(c, format());
}

}  // namespace guccho::top_k::handlers
