// Parses and merges notes.
#include "node/commands/slot_notes.h"

#include <algorithm>
#include <optional>

namespace guccho::commands {
namespace {

std::optional<SlotNotes::Note> parse_slot_note(std::string_view text) {
  constexpr size_t kLongestText = 512;
  const size_t equals = text.find('=');
  if (equals == text.npos || text.size() - equals > kLongestText) return std::nullopt;
  if (std::ranges::any_of(text, [](char c) { return c < ' ' || c > '~'; })) return std::nullopt;
  SlotNotes::Note note{.slots = {}, .text = std::string(text.substr(equals + 1))};
  for (std::string_view rest = text.substr(0, equals); !rest.empty();) {
    const std::string_view range = rest.substr(0, rest.find(' '));
    rest.remove_prefix(std::min(rest.size(), range.size() + 1));
    const size_t dash = range.find('-');
    const Result<Slot> first = parse_slot(range.substr(0, dash));
    const Result<Slot> last = dash == range.npos ? first : parse_slot(range.substr(dash + 1));
    if (!first || !last || *first > *last) return std::nullopt;
    note.slots.insert({*first, *last});
  }
  return note;
}

}  // namespace

void SlotNotes::assign(const SlotSet& slots, std::string_view text) {
  for (Note& note : notes_) note.slots -= slots;
  std::erase_if(notes_, [](const Note& note) { return note.slots.empty(); });
  if (!text.empty() && !slots.empty()) notes_.push_back({slots, std::string(text)});
}

bool SlotNotes::update(std::string_view notes) {
  std::vector<Note> parsed;
  while (!notes.empty()) {
    const size_t end = notes.find(';');
    if (end == notes.npos || parsed.size() > kSlotCount) return false;
    std::optional<Note> note = parse_slot_note(notes.substr(0, end));
    if (!note) return false;
    parsed.push_back(std::move(*note));
    notes.remove_prefix(end + 1);
  }
  for (const Note& note : parsed) assign(note.slots, note.text);
  return true;
}

std::string SlotNotes::str() const {
  std::string out;
  for (const Note& note : notes_) out += format(note.slots, note.text);
  return out;
}

std::string SlotNotes::format(const SlotSet& slots, std::string_view text) {
  return slots.str().append("=").append(text).append(";");
}

}  // namespace guccho::commands
