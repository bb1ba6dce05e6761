// The mark that a shard carries while a restore or an import fills it. docs/internals/transfers.md has the protocol.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace guccho {

struct IntakeMark {
  enum class State : uint8_t {
    kNone,
    kRestoring,
    kCopying,    // an import lacks the keys of some slots
    kFollowing,  // an import has all keys, as of some moment
    kHalted,     // likewise, but the import has given up
    kComplete,   // nothing more comes
  };

  State state = State::kNone;
  uint64_t run = 0;     // of the one program that may write
  uint64_t source = 0;  // a hash of the data's origin

  bool is_set() const { return state != State::kNone; }
  bool is_partial() const { return state == State::kRestoring || state == State::kCopying; }
  // "following:1f:9c0", or "none".
  std::string str() const;
  static std::optional<IntakeMark> parse(std::string_view text);
  // For a stored mark. An unknown one may stand for partial data, so it counts as that.
  static IntakeMark read(std::string_view text) { return parse(text).value_or(IntakeMark{.state = State::kCopying}); }
  friend bool operator==(const IntakeMark&, const IntakeMark&) = default;
};

std::string_view to_string(IntakeMark::State state);

// The mark's auxiliary field in an RDB file.
inline constexpr std::string_view kIntakeField = "guccho-intake";
// In the log, a PING with this prefix sets the mark. Other servers ignore both.
inline constexpr std::string_view kIntakePing = "intake ";
// The same two for an import's checkpoints.
inline constexpr std::string_view kCheckpointsField = "guccho-checkpoints";
inline constexpr std::string_view kCheckpointsPing = "checkpoints ";

}  // namespace guccho
