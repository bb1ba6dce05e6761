// The text of a file as editors save it.
#pragma once

#include <string>
#include <string_view>

#include "node/base/result.h"

namespace guccho {

// Without a byte-order mark, and in UTF-8 if it was UTF-16, which is known by its mark or by the zero byte beside the
// first character. Lines that all end in CR alone end in LF. Other bytes stay: a password may hold any.
Result<std::string> text_of_file(std::string_view bytes);
// Likewise, and what is no UTF-8 is an error that names the line.
Result<std::string> utf8_of(std::string_view bytes);

}  // namespace guccho
