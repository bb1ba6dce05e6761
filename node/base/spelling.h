// Which word somebody meant who mistyped it.
#pragma once

#include <span>
#include <string>
#include <string_view>

namespace guccho {

// The known word most like `word`; empty when more than a third of its letters (or two) differ.
std::string_view nearest_word(std::string_view word, std::span<const std::string_view> known);
// " (did you mean 'status'?)", or nothing.
std::string did_you_mean(std::string_view word, std::span<const std::string_view> known);

}  // namespace guccho
