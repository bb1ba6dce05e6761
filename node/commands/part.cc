// The words of a part.
#include "node/commands/part.h"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <utility>

#include "node/commands/command.h"
#include "node/commands/numbers.h"

namespace guccho::commands {
namespace {

constexpr size_t kShortWords = 7;
constexpr size_t kLongWords = 10;
constexpr auto kStepWords = std::to_array<std::string_view>(
    {"", "CHECK", "TRYLOCK", "LOCK", "FIRSTLOCK", "PART", "UNLOCK", "CONFIRM", "PREPARE", "DECIDE", "FINISH", "GIVEUP",
     "ASK", "LISTPREPARED", "PREPARENOW", "DECIDENOW", "PROBE"});
constexpr std::array<std::string_view, 4> kNeedWords = {"READ", "KEEP", "WRITE", "STORE"};
constexpr std::array<uint32_t, 4> kNeedFlags = {0, kMayReplicate, kWrite, kWrite | kDenyOom};

}  // namespace

Part::Need need_of(uint32_t command_flags) {
  if ((command_flags & kDenyOom) != 0) return Part::Need::kStore;
  if ((command_flags & kWrite) != 0) return Part::Need::kWrite;
  return (command_flags & kMayReplicate) != 0 ? Part::Need::kKeep : Part::Need::kRead;
}

uint32_t flags_of(Part::Need need) {
  return kNeedFlags[std::to_underlying(need)];
}

void with_words(const Part& part, const std::function<void(std::span<const std::string_view>)>& use) {
  const auto text = [](const fmt::format_int& number) { return std::string_view(number.data(), number.size()); };
  use(std::span<const std::string_view>(
          std::array<std::string_view, kLongWords>{
              "MULTI", kStepWords[std::to_underlying(part.step)], text(fmt::format_int(part.lock)),
              text(fmt::format_int(part.number)), kNeedWords[std::to_underlying(part.need)], part.coordinator.view(),
              text(fmt::format_int(part.bytes)), text(fmt::format_int(part.clock.time_since_epoch().count())),
              part.wants_copies ? "1" : "0", part.detail})
          .first(part.is_about_lock() ? kLongWords : kShortWords));
}

std::optional<Part> parse_part(std::span<const std::string_view> words) {
  const bool is_long = words.size() == kLongWords;
  if ((words.size() != kShortWords && !is_long) || words[1].empty()) return std::nullopt;
  const auto* const step = std::ranges::find(kStepWords, words[1]);
  const int64_t lock = parse_integer(words[2]).value_or(0);
  const int64_t number = parse_integer(words[3]).value_or(-1);
  const auto* const need = std::ranges::find(kNeedWords, words[4]);
  const auto coordinator = NodeId::parse(words[5]);
  const int64_t bytes = parse_integer(words[6]).value_or(-1);
  if (step == kStepWords.end() || need == kNeedWords.end() || lock <= 0 || number < 0 || !coordinator || bytes < 0) {
    return std::nullopt;
  }
  Part part{.step = static_cast<Part::Step>(step - kStepWords.begin()),
            .need = static_cast<Part::Need>(need - kNeedWords.begin()),
            .lock = static_cast<uint64_t>(lock),
            .number = static_cast<uint64_t>(number),
            .coordinator = *coordinator,
            .bytes = static_cast<uint64_t>(bytes)};
  if (!is_long) return part.is_about_lock() ? std::nullopt : std::optional(part);
  const int64_t clock = parse_integer(words[7]).value_or(-1);
  if (clock < 0 || !part.is_about_lock()) return std::nullopt;
  part.clock = UnixMillis(Millis(clock));
  part.wants_copies = words[8] == "1";
  part.detail = words[9];
  return part;
}

}  // namespace guccho::commands
