// Lines of a name and its value, in a fixed order.
#include "node/migration/move_record.h"

#include <fmt/core.h>

#include <charconv>
#include <optional>
#include <vector>

namespace guccho::migration {
namespace {

using State = SlotProgress::State;

constexpr std::string_view kHead = "guccho-migration 1";

std::string_view word_of(State state) {
  return state == State::kRunning ? "running" : state == State::kDone ? "done" : "ended";
}

// A line's end would begin a line of its own.
std::string on_one_line(std::string text) {
  for (char& ch : text) {
    if (ch == '\n' || ch == '\r') ch = ' ';
  }
  return text;
}

// The value of the next line, which must have this name.
std::optional<std::string_view> take(std::string_view& text, std::string_view name) {
  const size_t end = text.find('\n');
  if (end == std::string_view::npos || !text.starts_with(name)) return std::nullopt;
  std::string_view value = text.substr(name.size(), end - name.size());
  text.remove_prefix(end + 1);
  if (value.starts_with(' ')) value.remove_prefix(1);
  return value;
}

bool parse_counts(std::string_view text, SlotProgress& p) {
  const auto number = [&text](auto& out) {
    while (text.starts_with(' ')) text.remove_prefix(1);
    const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), out);
    text.remove_prefix(static_cast<size_t>(end - text.data()));
    return error == std::errc();
  };
  return number(p.slots_moved) && number(p.slots_total) && number(p.keys_moved) && number(p.bytes_moved) &&
         text.empty();
}

}  // namespace

std::string print_move_record(const SlotProgress& p) {
  return fmt::format("{}\nid {}\ntarget {}\nstate {}\nmoved {} {} {} {}\nreason {}\n", kHead, on_one_line(p.id),
                     p.target.view(), word_of(p.state), p.slots_moved, p.slots_total, p.keys_moved, p.bytes_moved,
                     on_one_line(p.reason));
}

Result<SlotProgress> parse_move_record(std::string_view text) {
  if (!take(text, kHead)) return fail(fmt::format("line 1 is not '{}'", kHead));
  SlotProgress p;
  const auto id = take(text, "id");
  if (!id) return fail("line 2 is no id");
  p.id = *id;
  const auto target = take(text, "target");
  const auto node = target ? NodeId::parse(*target) : std::nullopt;
  if (!node) return fail("line 3 is no target");
  p.target = *node;
  const auto state = take(text, "state");
  if (!state || (*state != "running" && *state != "done" && *state != "ended")) return fail("line 4 is no state");
  const auto moved = take(text, "moved");
  if (!moved || !parse_counts(*moved, p)) return fail("line 5 has no counts");
  const auto reason = take(text, "reason");
  if (!reason) return fail("line 6 is no reason");
  p.state = *state == "done" ? State::kDone : State::kEnded;
  p.reason = *state == "running" ? "the process ended" : std::string(*reason);
  return p;
}

}  // namespace guccho::migration
