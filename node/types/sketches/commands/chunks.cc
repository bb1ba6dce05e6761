// Checks a chunk, and writes it.
#include "node/types/sketches/commands/chunks.h"

#include "node/commands/numbers.h"
#include "node/types/sketches/commands/access.h"

namespace guccho::sketches {
namespace {

constexpr std::string_view kNoSketchToLoad = "ERR not found";
constexpr std::string_view kChunkRefused = "Couldn't load chunk!";

void load_header(Context& c, const Format& format) {
  if (const store::Entry* entry = c.find_for_write(c.key(1)))
    return entry->type() == format.names.type ? c.reply.error("ERR item exists") : c.wrong_type();
  const Result<Head> head = format.decode_header(c.arg(3));
  if (!head) return c.reply.error("Couldn't create filter!");
  if (create_key(c, format, *head) != nullptr) c.reply.ok();
}

}  // namespace

void load_chunk(Context& c, const Format& format) {
  const int64_t cursor = commands::parse_integer(c.arg(2)).value_or(0);
  if (cursor < kHeaderCursor) return c.reply.error("Invalid position");
  if (cursor == kHeaderCursor) return load_header(c, format);
  const store::KeyRef key = c.key(1);
  const store::Entry* entry = c.find_for_write(key);
  if (!check_type(c, entry, format.names.type, kNoSketchToLoad)) return;
  const Sketch& sketch = sketch_of(*entry);
  const std::string_view chunk = c.arg(3);
  const auto end = static_cast<uint64_t>(cursor - 1);
  if (chunk.size() > end || end > format.table_ends(sketch.head()).back()) return c.reply.error(kChunkRefused);
  if (!commands::check_room(c, sketch.growth_for(pages_for(chunk.size()) + 1))) return;
  Editor(c.data(), key, *entry).write(end - chunk.size(), chunk);
  note_change(c);
  c.reply.ok();
}

void load_tail_chunk(Context& c, const Format& format) {
  constexpr uint64_t kCopiesOfTail = 4;
  const store::KeyRef key = c.key(1);
  const store::Entry* entry = c.find_for_write(key);
  if (!check_type(c, entry, format.names.type, kNoSketchToLoad)) return;
  if (c.arg(3).size() > kMaxTailBytes) return c.reply.error(kChunkRefused);
  if (!commands::check_room(c, kCopiesOfTail * c.arg(3).size())) return;
  Head head = sketch_of(*entry).head();
  std::string tail(c.arg(3));
  if (!format.normalize(head, tail)) return c.reply.error(kChunkRefused);
  Editor editor(c.data(), key, *entry);
  format.load_tail(editor, tail);
  note_change(c);
  c.reply.ok();
}

}  // namespace guccho::sketches
