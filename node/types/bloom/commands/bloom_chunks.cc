// BF.SCANDUMP and BF.LOADCHUNK. The cursor of the header (shape.h) is 1. The cursor of any other chunk is 1 more than
// the offset of its end, counted through the bitmaps of all layers.
#include "node/commands/numbers.h"
#include "node/commands/room.h"
#include "node/types/bloom/commands/handlers.h"
#include "node/types/bloom/editor.h"

namespace guccho::bloom::handlers {
namespace {

constexpr int64_t kHeaderCursor = 1;
constexpr std::string_view kBadChunk = "ERR received bad data";

void reply_chunk(Context& c, int64_t cursor, std::string_view chunk) {
  c.reply.array(2);
  c.reply.integer(cursor);
  c.reply.bulk(chunk);
}

// Redis answers up to 16 MiB. A smaller chunk keeps the worker for less than a millisecond.
std::string read_chunk(const Bitmap& bitmap, uint64_t offset) {
  constexpr uint64_t kMaxChunk = uint64_t{512} << 10;
  std::string chunk(std::min(kMaxChunk, bitmap.size() - offset), '\0');
  for (size_t at = 0; at < chunk.size(); at += kPageBytes - (offset + at) % kPageBytes) {
    const std::string_view page = bitmap.page((offset + at) / kPageBytes);
    if (!page.empty()) page.copy(&chunk[at], chunk.size() - at, (offset + at) % kPageBytes);
  }
  return chunk;
}

void load_header(Context& c, const store::KeyRef& key, std::string_view header) {
  const Result<Shape> shape = decode_header(header);
  if (!shape) return c.reply.error(kBadChunk);
  if (!check_room_for_filter(c, shape->bytes())) return;
  Editor::create(c.data(), key, *shape);
  c.created(key.bytes);
  note_change(c);
  c.reply.ok();
}

}  // namespace

void scandump(Context& c) {
  const store::Entry* entry = c.find_for_read(c.key(1));
  if (!check_is_filter(c, entry)) return;
  const Filter& filter = filter_of(*entry);
  const std::optional<int64_t> cursor = commands::parse_integer(c.arg(2));
  if (!cursor) return c.reply.error("Second argument must be numeric");
  if (*cursor == 0) return reply_chunk(c, kHeaderCursor, encode_header(filter.shape()));
  const std::optional<Place> place = *cursor > 0 ? filter.locate(static_cast<uint64_t>(*cursor - 1)) : std::nullopt;
  if (!place) return reply_chunk(c, 0, "");
  const std::string chunk = read_chunk(filter.layers()[place->layer].bitmap, place->offset);
  reply_chunk(c, *cursor + std::ssize(chunk), chunk);
}

void loadchunk(Context& c) {
  const std::optional<int64_t> cursor = commands::parse_integer(c.arg(2));
  if (!cursor) return c.reply.error("ERR Second argument must be numeric");
  const std::string_view chunk = c.arg(3);
  const store::KeyRef key = c.key(1);
  const store::Entry* entry = c.find_for_write(key);
  if (entry == nullptr && *cursor == kHeaderCursor) return load_header(c, key, chunk);
  if (!check_is_filter(c, entry)) return;
  if (*cursor <= std::ssize(chunk)) return c.reply.error(kBadChunk);
  const Filter& filter = filter_of(*entry);
  const std::optional<Place> place = filter.locate(static_cast<uint64_t>(*cursor - 1) - chunk.size());
  if (!place) return c.reply.error("ERR invalid offset - no link found");
  const Bitmap& bitmap = filter.layers()[place->layer].bitmap;
  if (chunk.size() > bitmap.size() - place->offset)
    return c.reply.error("ERR invalid chunk - Too big for current filter");
  if (!commands::check_room(c, std::min(bitmap.missing_bytes(), chunk.size() + 2 * kPageBytes))) return;
  Editor(c.data(), key, *entry).write(*place, chunk);
  note_change(c);
  c.reply.ok();
}

}  // namespace guccho::bloom::handlers
