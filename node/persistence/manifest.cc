// Reading and writing a manifest.
#include "node/persistence/manifest.h"

#include <fmt/format.h>

#include <algorithm>
#include <cctype>
#include <map>
#include <ranges>

#include "node/base/encoding.h"
#include "node/base/words.h"
#include "node/persistence/mark.h"

namespace guccho::persistence {
namespace {

std::string lower_case(std::string word) {
  for (char& c : word) c = static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return word;
}

Status add_line(Manifest& manifest, std::string_view line) {
  if (line.starts_with('#')) return {};
  const Result<std::vector<std::string>> words = split_line(line);
  if (!words) return fail(words.error().text);
  if (words->empty()) return {};
  std::map<std::string, std::string> values;
  for (size_t i = 0; i + 1 < words->size(); i += 2) values[lower_case((*words)[i])] = (*words)[i + 1];
  const Manifest::Entry entry{values["file"], parse_count(values["seq"]).value_or(0)};
  const std::string type = lower_case(values["type"]);
  if (words->size() % 2 != 0 || entry.name.empty() || entry.sequence == 0 ||
      (type != "b" && type != "i" && type != "h")) {
    return fail("want 'file NAME seq NUMBER type b|i|h'");
  }
  if (entry.name.contains('/') || entry.name.contains('\0')) return fail("the file is a path, not a name");
  if (manifest.lists(entry.name)) return fail("the file is listed twice");
  if (type == "b") {
    if (manifest.base) return fail("a second base file");
    manifest.base = entry;
  } else if (type == "i") {
    if (!manifest.parts.empty() && manifest.parts.back().sequence >= entry.sequence) return fail("seq does not grow");
    manifest.parts.push_back(entry);
  } else {
    manifest.history.push_back(entry);
  }
  return {};
}

}  // namespace

bool Manifest::lists(std::string_view name) const {
  const auto is_it = [name](const Entry& entry) { return entry.name == name; };
  return (base && is_it(*base)) || std::ranges::any_of(parts, is_it) || std::ranges::any_of(history, is_it);
}

Result<Manifest> parse_manifest(std::string_view text) {
  const Result<std::string> plain = text_of_file(text);
  if (!plain) return fail(plain.error().text);
  Manifest manifest;
  size_t number = 0;
  for (const auto line : std::views::split(std::string_view(*plain), '\n')) {
    ++number;
    if (Status s = add_line(manifest, {line.begin(), line.end()}); !s) {
      return fail(fmt::format("line {}: {}", number, s.error().text));
    }
  }
  if (!manifest.base && manifest.parts.empty()) return fail("it lists no file");
  return manifest;
}

std::string print_manifest(const Manifest& manifest) {
  std::string text;
  const auto print = [&text](const Manifest::Entry& entry, char type) {
    text += fmt::format("file {} seq {} type {}\n", quote_word(entry.name), entry.sequence, type);
  };
  if (manifest.base) print(*manifest.base, 'b');
  for (const Manifest::Entry& entry : manifest.history) print(entry, 'h');
  for (const Manifest::Entry& entry : manifest.parts) print(entry, 'i');
  return text;
}

}  // namespace guccho::persistence
