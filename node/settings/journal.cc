// Each line begins with the checksum of its rest.
#include "node/settings/journal.h"

#include <fmt/core.h>

#include <map>
#include <utility>

#include "node/base/crc.h"
#include "node/base/words.h"

namespace guccho::settings {
namespace {

std::optional<Record> record_in(std::string_view line) {
  const std::optional<uint64_t> checksum = take_number(line);
  if (checksum != crc64(0, line)) return std::nullopt;
  const std::optional<Version> version = take_version(line);
  const std::optional<uint64_t> at_start = take_number(line);
  const std::optional<uint64_t> as_written = take_number(line);
  std::vector<std::string> words;
  if (!version || !at_start || !as_written || !split_words(line, words) || words.size() != 2) return std::nullopt;
  return Record{{std::move(words[0]), *version, std::move(words[1])}, {*at_start, *as_written}};
}

}  // namespace

void append_record(std::string& text, const Record& record) {
  const Setting& s = record.setting;
  const std::string rest = fmt::format("{} {} {} {} {} {}", s.version.stamp, s.version.tie, record.configured.at_start,
                                       record.configured.as_written, quote_word(s.name), quote_word(s.value));
  text += fmt::format("{} {}\n", crc64(0, rest), rest);
}

Result<std::vector<Record>> read_journal(std::string_view text) {
  if (!text.starts_with(kJournalHead))
    return fail(fmt::format("line 1 is not '{}' with a line feed", kJournalHead.substr(0, kJournalHead.size() - 1)));
  text.remove_prefix(kJournalHead.size());
  std::map<std::string, Record> by_name;
  size_t first_damaged = 0;
  for (size_t number = 2; text.contains('\n'); ++number) {
    const size_t end = text.find('\n');
    std::optional<Record> record = record_in(text.substr(0, end));
    text.remove_prefix(end + 1);
    if (record && first_damaged != 0) return fail(fmt::format("line {} is damaged", first_damaged));
    if (record) {
      const std::string name = record->setting.name;
      by_name.insert_or_assign(name, std::move(*record));
    } else if (first_damaged == 0) {
      first_damaged = number;
    }
  }
  std::vector<Record> records;
  records.reserve(by_name.size());
  for (auto& [name, record] : by_name) records.push_back(std::move(record));
  return records;
}

}  // namespace guccho::settings
