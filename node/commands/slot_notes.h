// At most one short text for each slot. A node keeps an import's checkpoints in this form, and does not interpret them.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "node/slots/slots.h"

namespace guccho::commands {

class SlotNotes {
 public:
  struct Note {
    SlotSet slots;
    std::string text;
  };

  // Replaces the text of these slots. An empty text removes it.
  void assign(const SlotSet& slots, std::string_view text);
  // Assigns each note of a text like "0-99 200=first;100=second;". Returns false, unchanged, if that is malformed.
  bool update(std::string_view notes);
  const std::vector<Note>& notes() const { return notes_; }

  // Both write the form that update() reads.
  std::string str() const;
  static std::string format(const SlotSet& slots, std::string_view text);

 private:
  std::vector<Note> notes_;  // their slots are disjoint and not empty
};

}  // namespace guccho::commands
