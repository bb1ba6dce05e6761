// The text of a file as editors save it, and UTF-8 for readers that take nothing else.
#pragma once

#include <string>
#include <string_view>

#include "node/base/result.h"

namespace guccho {

// Removes UTF-8's byte order mark. UTF-16's mark or a zero byte is an error, to which the caller adds the file's name.
// In a file without LF, each CR becomes LF. CRLF and all other bytes stay, since a password need not be UTF-8.
Result<std::string> text_of_file(std::string_view bytes);
// Likewise, and what is no UTF-8 is an error that names the line.
Result<std::string> utf8_of(std::string_view bytes);

// At most `size` bytes of the text, without a part of a character at the end.
std::string_view cut_at_character(std::string_view text, size_t size);
// Each byte that belongs to no character of UTF-8 is written as \xNN.
std::string escape_invalid_utf8(std::string_view bytes);
// Likewise each byte of a control character or line separator, so that the text is one line and steers no terminal.
std::string printable(std::string_view bytes);
void append_printable(std::string& out, std::string_view bytes);
// For between the quotes of a JSON string. A byte that belongs to no character is written as the character of its
// value.
std::string escape_for_json(std::string_view bytes);

}  // namespace guccho
