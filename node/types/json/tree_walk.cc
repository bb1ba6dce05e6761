// The walk follows a pointer only if that part is not preserved, since a preserved part may be gone.
#include "node/types/json/tree_walk.h"

#include "node/types/json/document.h"
#include "node/types/json/printer.h"

namespace guccho::json {

TreeWalk::TreeWalk(uint64_t id, Slot slot, const store::Entry& entry, store::SnapshotSink& sink)
    : ValueWalk(id, slot, entry, sink), memory_(tree_of(entry)->memory()) {
  memory_.preserved = &preserved_;
  ++memory_.walk_number;
  enter(root_of(entry));
}

size_t TreeWalk::step(size_t budget_bytes) {
  constexpr size_t kMostPieceBytes = size_t{64} << 10;
  do {
    if (const Level& level = levels_.back(); level.chunk < level.chunks.size()) {
      print_next_chunk();
    } else {
      text_.push_back(level.kind == Kind::kArray ? ']' : '}');
      levels_.pop_back();
    }
  } while (!levels_.empty() && text_.size() < std::min(budget_bytes, kMostPieceBytes));
  const std::string_view piece = text_.view();
  deliver_one(store::Type::kJson, &piece);
  text_.clear();
  reported_bytes_ = preserved_.element_bytes;
  if (levels_.empty()) finish();
  return piece.size();
}

void TreeWalk::enter(Value container) {
  if (!preserved_.chunks.contains(container.chunked())) container.chunked()->preserve(memory_);
  levels_.push_back({container.kind(), std::move(preserved_.chunks.extract(container.chunked()).mapped())});
  text_.push_back(container.kind() == Kind::kArray ? '[' : '{');
}

// Stops early at a chunked container, and enters it.
void TreeWalk::print_next_chunk() {
  Level& level = levels_.back();
  Chunk* chunk = level.chunks[level.chunk];
  const auto copy = preserved_.elements.find(chunk);
  const bool is_preserved = copy != preserved_.elements.end();
  const std::string_view elements = is_preserved ? std::string_view(copy->second) : chunk->elements();
  for (const Element element : Children(level.kind, elements.substr(level.offset))) {
    if (level.chunk != 0 || level.offset != 0) text_.push_back(',');
    level.offset += element.bytes().size();
    if (level.kind == Kind::kObject) {
      print_string(text_, element.name());
      text_.push_back(':');
    }
    if (element.value.chunked() != nullptr) return enter(element.value);
    print_compact(text_, element.value);
  }
  ++level.chunk;
  level.offset = 0;
  if (is_preserved) {
    preserved_.element_bytes -= elements.size();
    preserved_.elements.erase(copy);
  } else {
    chunk->walk_number = memory_.walk_number;
  }
}

}  // namespace guccho::json
