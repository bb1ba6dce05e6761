// HOTKEYS START. Its errors and their order are those of Redis 8.8.
#include <fmt/core.h>

#include <chrono>
#include <optional>
#include <utility>

#include "node/commands/host.h"
#include "node/commands/numbers.h"
#include "node/commands/server/handlers.h"
#include "node/commands/server/hot_keys.h"
#include "node/commands/text.h"
#include "node/hotkeys/hot_keys.h"

namespace guccho::commands {
namespace {

class SessionArguments {
 public:
  explicit SessionArguments(const Context& c) : c_(c) {}

  Result<hotkeys::SessionOptions> read() {
    Status status = read_metrics();
    while (status && left() != 0) status = read_option();
    return status ? Result<hotkeys::SessionOptions>(options_) : std::unexpected(status.error());
  }

 private:
  size_t left() const { return c_.argc() - next_; }
  std::string_view take() { return c_.arg(next_++); }

  // Returns 0 for a word that is no number from 1 to `most`.
  size_t take_count(size_t most) {
    const auto count = static_cast<size_t>(parse_integer(take()).value_or(0));
    return count <= most ? count : 0;
  }

  Status read_metrics() {
    if (left() < 2 || !equals_ignore_case("metrics", take())) return fail("ERR METRICS parameter is required");
    const size_t count = take_count(2);
    if (count == 0) return fail("ERR METRICS count must be > 0 and <= 2");
    if (left() < count) return fail("ERR METRICS count does not match number of metric types provided");
    for (size_t i = 0; i < count; ++i) {
      const std::string_view word = take();
      if (equals_ignore_case("cpu", word) && std::exchange(options_.by_cpu, true))
        return fail("ERR METRICS CPU defined more than once!");
      if (equals_ignore_case("net", word) && std::exchange(options_.by_net, true))
        return fail("ERR METRICS NET defined more than once!");
    }
    if (!options_.by_cpu && !options_.by_net) return fail("ERR METRICS no valid metrics passed. Supported: CPU|NET");
    return {};
  }

  Status read_option() {
    if (left() < 2) return fail("ERR syntax error");
    const std::string_view option = take();
    if (equals_ignore_case("slots", option)) return read_slots();
    if (equals_ignore_case("count", option)) {
      options_.count = take_count(hotkeys::kMostListed);
      return options_.count != 0 ? Status() : fail("ERR COUNT must be between 1 and 64");
    }
    if (equals_ignore_case("duration", option)) {
      options_.duration = std::chrono::seconds(take_count(1'000'000));
      return options_.duration != Millis(0) ? Status() : fail("ERR DURATION must be between 1 and 1000000");
    }
    if (!equals_ignore_case("sample", option)) return fail("ERR syntax error");
    options_.sample_ratio = take_count(INT32_MAX);
    return options_.sample_ratio != 0 ? Status() : fail("ERR SAMPLE ratio must be positive");
  }

  // A router gives the same slots to all nodes.
  Status read_slots() {
    if (options_.slots) return fail("ERR SLOTS parameter already specified");
    const size_t count = take_count(kSlotCount);
    if (count == 0) return fail("ERR SLOTS count must be between 1 and 16384");
    if (left() < count) return fail("ERR not enough slot numbers provided");
    const SlotSet own = slots_of_own_shard(*c_.host.cluster.view());
    SlotSet& slots = options_.slots.emplace();
    for (size_t i = 0; i < count; ++i) {
      const auto number = static_cast<size_t>(parse_integer(take()).value_or(-1));
      if (number >= kSlotCount) return fail("ERR Invalid or out of range slot");
      const Slot slot(static_cast<uint16_t>(number));
      if (!c_.caller.router && !c_.caller.of_router && !own.contains(slot))
        return fail(fmt::format("ERR slot {} not handled by this node", number));
      if (slots.contains(slot)) return fail("ERR duplicate slot number");
      slots.insert(slot);
    }
    return {};
  }

  const Context& c_;
  size_t next_ = 2;
  hotkeys::SessionOptions options_;
};

}  // namespace

void handlers::hotkeys_start(Context& c) {
  hotkeys::HotKeys& hot_keys = c.host.diagnostics.hot_keys();
  if (hot_keys.continue_session(c.now)) return c.reply.error("ERR hotkey tracking session already in progress");
  const Result<hotkeys::SessionOptions> options = SessionArguments(c).read();
  if (!options) return c.reply.error(options.error().text);
  hot_keys.start_session(*options, c.now);
  c.reply.ok();
}

}  // namespace guccho::commands
