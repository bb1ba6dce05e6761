// Measuring, escaping and breaking text for a terminal.
#include "operator/app/terminal.h"

#include <fmt/format.h>
#include <sys/ioctl.h>
#include <unistd.h>
#include <utf8proc.h>

#include <algorithm>

#include "node/base/encoding.h"

namespace guccho::ops::app {
namespace {

constexpr size_t kFewestColumns = 20;  // leaves room for text behind the indentation
constexpr std::string_view kFoldIndent = "    ";

// How many bytes of the text fit. A terminal shows a byte that is not UTF-8 in one column.
size_t fitting_bytes(std::string_view text, size_t columns) {
  size_t used = 0;
  for (size_t at = 0; at < text.size();) {
    utf8proc_int32_t character = 0;
    const utf8proc_ssize_t length = utf8proc_iterate(reinterpret_cast<const utf8proc_uint8_t*>(text.data() + at),
                                                     static_cast<utf8proc_ssize_t>(text.size() - at), &character);
    used += length > 0 ? static_cast<size_t>(utf8proc_charwidth(character)) : 1;
    if (used > columns) return at;
    at += length > 0 ? static_cast<size_t>(length) : 1;
  }
  return text.size();
}

}  // namespace

std::optional<TerminalSize> terminal_size() {
  winsize told{};
  if (::ioctl(STDOUT_FILENO, TIOCGWINSZ, &told) != 0) return std::nullopt;
  TerminalSize size;
  if (told.ws_col > 0) size.columns = told.ws_col;
  if (told.ws_row > 0) size.rows = told.ws_row;
  return size;
}

std::vector<std::string> folded(std::string_view line, size_t columns) {
  std::vector<std::string> parts;
  do {
    const std::string_view indent = parts.empty() ? "" : kFoldIndent;
    size_t end = fitting_bytes(line, std::max(columns, kFewestColumns) - indent.size());
    if (const size_t space = line.rfind(' ', end); end < line.size() && space != line.npos) {
      const size_t word_end = line.find_last_not_of(' ', space);
      if (word_end != line.npos) end = word_end + 1;
    }
    parts.push_back(fmt::format("{}{}", indent, line.substr(0, end)));
    line.remove_prefix(std::min(line.find_first_not_of(' ', end), line.size()));
  } while (!line.empty());
  return parts;
}

std::string shortened(std::string_view line, size_t columns) {
  if (fitting_bytes(line, columns) == line.size()) return std::string(line);
  return fmt::format("{}>", line.substr(0, fitting_bytes(line, columns - 1)));
}

}  // namespace guccho::ops::app
