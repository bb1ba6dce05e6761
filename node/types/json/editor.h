// Changes documents within their limits, and can take back the changes of one command.
#pragma once

#include <deque>
#include <memory>
#include <string>
#include <vector>

#include "node/types/json/budget.h"
#include "node/types/json/document.h"

namespace guccho::json {

// Each change is whole or fails the budget. Once the budget has failed, no change has an effect. New values must not
// lie in a document.
class Editor {
 public:
  struct Scratch {
    Buffer element;
    Buffer container;
  };

  Editor(Budget& budget, Scratch& scratch) : budget_(budget), scratch_(scratch) {}

  // A command that can fail after its first change calls this before that change. Without it, each later change must
  // make the document shorter.
  void allow_rollback() {
    if (!inverses_) inverses_ = std::make_unique<std::deque<Inverse>>();
  }
  void roll_back();
  size_t changes() const { return changes_; }

  // An empty location means the root, which may be absent.
  void replace(Document& document, Location location, Value value);
  void remove(Document& document, Location location);
  // The object has no member of that name.
  void add_member(Document& document, Location object, std::string_view name, Value value);
  void splice(Document& document, const Splice& splice);

 private:
  struct Inverse {
    Document document;
    // Nullopt: `elements` is the old root, or empty if the key was absent.
    std::optional<std::vector<uint32_t>> container = {};
    uint32_t position = 0;
    uint32_t removed = 0;
    uint32_t added = 0;
    std::string elements = {};
  };

  // An absent `root` deletes the key.
  void replace_root(Document& document, Value root);
  void splice_into(Document& document, Value container, const Splice& splice);
  bool take_memory(size_t packed_bytes);
  bool is_within_limits(const Document& document, Value container, const Splice& splice);

  Budget& budget_;
  Scratch& scratch_;
  std::unique_ptr<std::deque<Inverse>> inverses_;
  size_t changes_ = 0;
};

}  // namespace guccho::json
