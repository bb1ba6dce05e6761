// A word, a stem or a tag, with the documents that have it.
#pragma once

#include "node/search/index/containers/id_set.h"
#include "node/search/index/containers/sorted_set.h"
#include "node/search/schema/document.h"

namespace guccho::search::indexing {

using TermId = uint32_t;

// A term's name is two bytes for its space, then its text. The tags of a field have the field's number as their space.
inline constexpr size_t kSpaceBytes = 2;
inline constexpr size_t kWordSpace = Definition::kMostFields;
inline constexpr size_t kStemSpace = kWordSpace + 1;
inline constexpr size_t kMissingSpace = kWordSpace + 2;  // its texts are the names of fields

inline std::string term_name(size_t space, std::string_view text) {
  std::string name{static_cast<char>(space >> 8), static_cast<char>(space)};
  name.append(text);
  return name;
}

// Its name follows it in the same allocation.
class Term {
 public:
  // It is valid until the index changes.
  class Cursor {
   public:
    Cursor() = default;
    explicit Cursor(const Term& term) : only_(term.only_) {
      if (term.many_ != nullptr) many_ = term.many_->first();
    }

    // Returns the lowest document that is not below `from`, or kNoId. It moves only forward.
    DocumentId seek(DocumentId from) {
      for (size_t steps = 0; !many_.at_end() && *many_ < from; ++steps) {
        if (steps < kLinearSteps) {
          many_.next();
        } else {
          many_.skip_while([from](DocumentId id) { return id < from; });
        }
      }
      if (!many_.at_end()) return *many_;
      return only_ >= from ? only_ : kNoId;
    }

   private:
    static constexpr size_t kLinearSteps = 4;

    DocumentId only_ = kNoId;
    SortedSet<DocumentId>::Cursor many_;
  };

  static Term* create(Memory& memory, std::string_view name);
  // Returns true once the term is gone.
  bool free_step(Memory& memory, Budget& budget);

  std::string_view name() const { return {reinterpret_cast<const char*>(this + 1), name_size_}; }
  std::string_view text() const { return name().substr(kSpaceBytes); }
  size_t space() const { return size_t{static_cast<uint8_t>(name()[0])} << 8 | static_cast<uint8_t>(name()[1]); }
  size_t documents() const { return many_ != nullptr ? many_->size() : size_t{only_ != kNoId}; }

  void add(Memory& memory, DocumentId id);
  void remove(Memory& memory, DocumentId id);

 private:
  SortedSet<DocumentId>* many_ = nullptr;  // null with fewer than two documents, so that unique tags stay small
  DocumentId only_ = kNoId;
  uint32_t name_size_ = 0;
};

}  // namespace guccho::search::indexing
