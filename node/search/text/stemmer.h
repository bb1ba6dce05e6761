// Reduces words to their stems by the Snowball algorithms.
#pragma once

#include <memory>
#include <string>
#include <string_view>

struct sb_stemmer;

namespace guccho::search {

// `language` is an English name in lower case.
bool is_known_language(std::string_view language);

// Threads cannot share one.
class Stemmer {
 public:
  // In an unknown language, each word is its own stem.
  explicit Stemmer(const std::string& language);

  std::string stem(std::string_view folded_word);

 private:
  std::unique_ptr<sb_stemmer, void (*)(sb_stemmer*)> stemmer_;
};

}  // namespace guccho::search
