// The file of shared settings, whole and damaged.
#include "node/settings/journal.h"

#include <gtest/gtest.h>

namespace guccho::settings {
namespace {

std::string journal_of(const std::vector<Record>& records) {
  std::string text(kJournalHead);
  for (const Record& record : records) append_record(text, record);
  return text;
}

TEST(SettingsJournal, AnyBytesComeBackAndTheLastLineOfANameCounts) {
  const Record odd{make_setting("masterauth", 7, std::string("a \"b'\n\0\xff", 8)), {1, UINT64_MAX}};
  const Record deleted{make_setting("user a", 9, ""), {}};
  EXPECT_EQ(read_journal(journal_of({{make_setting("user a", 8, "on"), {}}, odd, deleted})).value(),
            (std::vector{odd, deleted}));
}

TEST(SettingsJournal, ACrashAtAnyByteLeavesTheWholeLines) {
  const Record first{make_setting("hz", 1, "10"), {}};
  const std::string whole = journal_of({first, {make_setting("timeout", 2, "500"), {}}});
  for (size_t size = journal_of({first}).size(); size < whole.size() - 1; ++size) {
    EXPECT_EQ(read_journal(whole.substr(0, size)).value(), std::vector{first});
    EXPECT_EQ(read_journal(whole.substr(0, size) + "\n").value(), std::vector{first});
  }
}

TEST(SettingsJournal, OtherDamageIsNamed) {
  std::string text = journal_of({{make_setting("hz", 1, "ten"), {}}, {make_setting("timeout", 2, "500"), {}}});
  EXPECT_EQ(read_journal(text.substr(1)).error().text, "line 1 is not 'guccho-settings 1' with a line feed");
  text[text.find("ten")] = 'p';
  EXPECT_EQ(read_journal(text).error().text, "line 2 is damaged");
}

}  // namespace
}  // namespace guccho::settings
