// Versions, digests and the limit on deleted users.
#include "node/settings/table.h"

#include <gtest/gtest.h>

namespace guccho::settings {
namespace {

std::string value_in(const Table& table, std::string_view name) {
  const Setting* found = table.find(name);
  return found != nullptr ? found->value : "(none)";
}

TEST(SettingsTable, ALaterChangeWinsWhateverTheClockSays) {
  Table table;
  const Setting from_fast_clock = make_setting("timeout", 9000, "1");
  table.merge(from_fast_clock);
  table.set("timeout", "2", UnixMillis(Millis(5)));
  EXPECT_FALSE(table.merge(from_fast_clock));
  EXPECT_EQ(value_in(table, "timeout"), "2");
}

TEST(SettingsTable, OnlyASettingInForceCountsAsAValue) {
  Table origin;
  Table other;
  origin.set("timeout", "1", UnixMillis(Millis(5)));
  const Setting setting = *origin.find("timeout");
  other.merge(setting);
  EXPECT_EQ(other.digest_of_versions(), origin.digest_of_versions());
  EXPECT_FALSE(other.is_settled(other.head()));
  other.settle(setting, false);
  EXPECT_TRUE(other.is_settled(other.head()));
  EXPECT_NE(other.digest_of_values(), origin.digest_of_values());
  other.retry_refused();
  EXPECT_NE(other.digest_of_refusals(), 0);
  other.settle(other.pending().at(0), true);
  EXPECT_EQ(other.digest_of_refusals(), 0);
  EXPECT_EQ(other.digest_of_values(), origin.digest_of_values());
}

TEST(SettingsTable, ALocalValueStaysUntilANewerVersion) {
  Table table;
  table.set("timeout", "1", UnixMillis(Millis(5)));
  const Setting shared = *table.find("timeout");
  table.note_local_value("timeout", "2");
  table.note_local_value("hz", "2");
  EXPECT_FALSE(table.merge(shared));
  EXPECT_EQ(value_in(table, "timeout"), "2");
  EXPECT_EQ(value_in(table, "hz"), "(none)");
  EXPECT_TRUE(table.merge(make_setting("timeout", 6, "3")));
  table.note_local_value("timeout", "4");
  EXPECT_EQ(value_in(table, "timeout"), "3");
}

TEST(SettingsTable, ItForgetsOnlyTheOldestDeletedUsers) {
  Table table;
  table.set("user living", "on", {});
  table.set("user configured", "", {});
  for (size_t i = 0; i < 2 * Table::kKeptDeletedUsers; ++i) table.set("user " + std::to_string(i), "", {});
  const uint64_t values = table.digest_of_values();
  table.forget_deleted_users([](const Setting& user) { return user.name != "user configured"; });
  EXPECT_EQ(table.size(), Table::kKeptDeletedUsers + 2);
  EXPECT_EQ(value_in(table, "user 4095"), "(none)");
  EXPECT_EQ(value_in(table, "user 4096"), "");
  EXPECT_EQ(value_in(table, "user configured"), "");
  EXPECT_EQ(table.digest_of_values(), values);
}

}  // namespace
}  // namespace guccho::settings
