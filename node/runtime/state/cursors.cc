// The IDs and the lifetime of cursors.
#include "node/runtime/state/cursors.h"

#include "node/base/crc.h"

namespace guccho::runtime {
namespace {

// A reader's rights are checked for the prefixes of the present definition.
bool is_cursor_of(const Cursor& cursor, const search::Definition& definition) {
  return cursor.definition->name == definition.name && cursor.definition->prefixes == definition.prefixes;
}

}  // namespace

uint64_t Cursors::make_id(const NodeId& node, uint64_t random) {
  constexpr uint64_t kNodeNumbers = uint64_t{1} << 20;
  return (1 + crc64(0, node.view()) % kNodeNumbers) << 32 | static_cast<uint32_t>(random);
}

bool Cursors::may_be_at(uint64_t id, const NodeId& node) {
  return make_id(node, id) == id;
}

bool Cursors::put(uint64_t id, std::unique_ptr<Cursor> cursor, Instant now) {
  cursor->memory.hold(cursor->bytes());
  const Instant until = now + cursor->options.max_idle;
  const std::lock_guard lock(mutex_);
  return kept_.size() < kMost && kept_.emplace(id, Kept{std::move(cursor), until}).second;
}

std::unique_ptr<Cursor> Cursors::take(uint64_t id, const search::Definition& definition) {
  const std::lock_guard lock(mutex_);
  const auto found = kept_.find(id);
  if (found == kept_.end() || !is_cursor_of(*found->second.cursor, definition)) return nullptr;
  return std::move(kept_.extract(found).mapped().cursor);
}

void Cursors::drop_unusable(Instant now, const search::Catalog& catalog) {
  const auto has_lost_index = [&catalog](const Cursor& cursor) {
    if (catalog.stamp() <= cursor.catalog) return false;
    const search::DefinitionPtr definition = catalog.find(cursor.definition->name);
    return !definition || !is_cursor_of(cursor, *definition);
  };
  const std::lock_guard lock(mutex_);
  std::erase_if(kept_,
                [&](const auto& entry) { return entry.second.until < now || has_lost_index(*entry.second.cursor); });
}

size_t Cursors::size() const {
  const std::lock_guard lock(mutex_);
  return kept_.size();
}

}  // namespace guccho::runtime
