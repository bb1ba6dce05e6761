// The checks before a change, and its inverse.
#include "node/types/json/editor.h"

#include "node/types/json/text.h"

namespace guccho::json {

void Editor::replace(Document& document, Location location, Value value) {
  if (!take_memory(value.bytes().size())) return;
  if (location.empty()) return replace_root(document, value);
  const Location parent = location.first(location.size() - 1);
  const Value container = document.root().at(parent);
  scratch_.element.clear();
  if (container.kind() == Kind::kObject) scratch_.element.append(container.child(location.back()).packed_name());
  scratch_.element.append(value.bytes());
  splice_into(document, container, {parent, location.back(), 1, {scratch_.element.view(), 1}});
}

void Editor::remove(Document& document, Location location) {
  if (budget_.failed()) return;
  if (location.empty()) return replace_root(document, Value());
  splice(document, {location.first(location.size() - 1), location.back(), 1});
}

void Editor::add_member(Document& document, Location object, std::string_view name, Value value) {
  if (!take_memory(name.size() + value.bytes().size())) return;
  const Value container = document.root().at(object);
  scratch_.element.clear();
  pack_string(scratch_.element, name);
  scratch_.element.append(value.bytes());
  splice_into(document, container, {object, container.count(), 0, {scratch_.element.view(), 1}});
}

void Editor::splice(Document& document, const Splice& splice) {
  if (splice.removed + splice.added.count == 0 || !take_memory(splice.added.bytes.size())) return;
  splice_into(document, document.root().at(splice.container), splice);
}

// New bytes lie in two scratch buffers and in the document, and a big object also has an index.
bool Editor::take_memory(size_t packed_bytes) {
  constexpr size_t kCopies = 4;
  const bool may_fail = changes_ == 0 || inverses_;
  return may_fail ? budget_.take(kCopies * packed_bytes) : !budget_.failed();
}

void Editor::replace_root(Document& document, Value root) {
  if (root && kMostTextPerByte * root.bytes().size() > kMostTextBytes && text_size(root) > kMostTextBytes)
    return void(budget_.fail("ERR", kTooLong));
  if (inverses_) {
    if (!budget_.take(sizeof(Inverse) + (document.exists() ? 2 * memory_of(document.root()) : 0))) return;
    scratch_.container.clear();
    if (document.exists()) pack_copy(scratch_.container, document.root());
    inverses_->push_back({.document = document, .elements = std::string(scratch_.container.view())});
  }
  root ? document.assign(root) : document.erase();
  ++changes_;
}

bool Editor::is_within_limits(const Document& document, Value container, const Splice& splice) {
  for (const Element added : Children(container.kind(), splice.added.bytes)) {
    if (splice.container.size() + 1 + depth_of(added.value) > kMostDepth) return budget_.fail("ERR", kTooDeep);
  }
  const Tree* tree = tree_of(*document.entry());
  const size_t bound = tree != nullptr ? tree->text_bytes() : kMostTextPerByte * Document::kMostBlockBytes;
  if (bound + kMostTextPerByte * splice.added.bytes.size() <= kMostTextBytes) return true;
  const auto size = static_cast<int64_t>(tree != nullptr ? bound : text_size(document.root()));
  return std::cmp_less_equal(size + text_growth(container, splice), kMostTextBytes) || budget_.fail("ERR", kTooLong);
}

void Editor::splice_into(Document& document, Value container, const Splice& splice) {
  if (!is_within_limits(document, container, splice)) return;
  if (inverses_) {
    if (!budget_.take(sizeof(Inverse) + splice.container.size_bytes() + 2 * removed_bytes(container, splice))) return;
    scratch_.container.clear();
    pack_elements(scratch_.container, container, splice.position, splice.removed);
    inverses_->push_back({document, std::vector(splice.container.begin(), splice.container.end()), splice.position,
                          splice.added.count, splice.removed, std::string(scratch_.container.view())});
  }
  document.splice(splice, scratch_.container);
  ++changes_;
}

void Editor::roll_back() {
  for (; inverses_ && !inverses_->empty(); inverses_->pop_back(), --changes_) {
    const Inverse& step = inverses_->back();
    Document document = step.document.reopened();
    if (step.container) {
      document.splice({*step.container, step.position, step.removed, {step.elements, step.added}}, scratch_.container);
    } else {
      step.elements.empty() ? document.erase() : document.assign(Value(step.elements.data()));
    }
  }
}

}  // namespace guccho::json
