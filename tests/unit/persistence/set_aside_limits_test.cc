// Which files leave the folder set-aside, and how large a new one may be.
#include "node/persistence/set_aside_limits.h"

#include <gtest/gtest.h>

namespace guccho::persistence {
namespace {

using namespace std::chrono_literals;

constexpr UnixMillis kWallNow{1000h};
constexpr Instant kProcessNow{500h};
constexpr SetAsideLimits kUsualLimits{.max_copies = 3, .max_age = 168h};

SetAsideEntry aged(std::string name, Millis written, Millis seen) {
  return {.name = std::move(name), .written = kWallNow - written, .first_seen = kProcessNow - seen};
}

std::string removed_of(const std::vector<SetAsideEntry>& entries, const SetAsideLimits& limits = kUsualLimits) {
  std::string names;
  for (const Removal& each : files_to_remove(entries, limits, kWallNow, kProcessNow)) names += each.name + " ";
  return names;
}

TEST(SetAsideLimits, TheNumberOfFilesRemovesNoneOfTheLastHour) {
  std::vector<SetAsideEntry> entries;
  for (int minutes = 1; minutes <= 5; ++minutes)
    entries.push_back(aged("slots-" + std::to_string(minutes), minutes * 1min, minutes * 1min));
  EXPECT_EQ(removed_of(entries), "");
  entries.push_back(aged("copy-old", 61min, 61min));
  entries.push_back(aged("tail-old", 61min, 61min));
  EXPECT_EQ(removed_of(entries), "copy-old ");
  EXPECT_EQ(removed_of(entries, {.max_copies = 0, .max_age = 168h}), "");
}

TEST(SetAsideLimits, AWrongClockRemovesNoFileThatWasJustFound) {
  EXPECT_EQ(removed_of({aged("copy-a", 900h, 59min)}), "");
  EXPECT_EQ(removed_of({aged("copy-a", 900h, 61min), aged("copy-b", 167h, 167h)}), "copy-a ");
}

TEST(SetAsideLimits, ANewFileLeavesRoomForASync) {
  const std::vector<SetAsideEntry> entries = {{.name = "tail-a", .bytes = 20, .record_bytes = 10}};
  const auto room = [&](uint64_t spare, uint64_t bytes_of_sync, uint64_t max_bytes = 0) {
    return room_for_file(entries, {.max_bytes = max_bytes, .bytes_of_sync = bytes_of_sync}, files::Space{9000, spare})
        .bytes;
  };
  EXPECT_EQ(room(8000, 0), 2970U) << "a third of the file system";
  EXPECT_EQ(room(8000, 0, 100), 70U);
  EXPECT_EQ(room(8000, 0, 10), 0U);
  EXPECT_EQ(room(2500, 2000), 500U);
  EXPECT_EQ(room(1500, 2000), 60U) << "a hundredth of the file system";
  EXPECT_EQ(room(5, 2000), 5U);
}

}  // namespace
}  // namespace guccho::persistence
