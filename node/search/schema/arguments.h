// Reads the arguments of a search command from left to right.
#pragma once

#include "node/search/schema/definition.h"

namespace guccho::search {

// Compares without regard to the case of ASCII letters.
bool same_word(std::string_view a, std::string_view b);
// A user's text for an error: printable, and cut to a few dozen bytes.
std::string excerpt(std::string_view text);
// The whole text as a decimal number or "inf", with an optional sign. Never NaN.
std::optional<double> to_real(std::string_view text);
std::optional<int64_t> to_integer(std::string_view text);
// The fewest digits that read back as the same number.
std::string real_text(double value);

// The first error ends the reading: at_end() is then true, and values are empty or the least allowed. So a caller
// checks status() once, after its loop. An error about a value names the keyword that consume() took last.
class ArgumentReader {
 public:
  explicit ArgumentReader(Args args) : args_(args) {}

  bool at_end() const { return position_ == args_.size(); }
  size_t position() const { return position_; }
  Args rest() const { return args_.subspan(position_); }
  // Returns an empty text at the end.
  std::string_view peek() const { return at_end() ? std::string_view() : args_[position_]; }
  // Takes the next argument if it is `keyword`, in any case. `keyword` must outlive the reader.
  bool consume(std::string_view keyword);

  std::string_view text();
  // A text of 1 to kMostNameBytes bytes.
  std::string_view name();
  // Returns the argument's place among `keywords`.
  size_t choice(Args keywords);
  int64_t integer(int64_t least, int64_t most);
  size_t count(size_t most);
  double real(double least, double most);
  // A count, and that many arguments.
  Args list(size_t most);

  // `text` is the whole reply.
  void reject(std::string text);
  // "Bad arguments for KEYWORD: reason"
  void reject_value(std::string_view reason);
  // "KEYWORD is not supported"
  void reject_unsupported();
  // "Unknown argument `next` at position N"
  void reject_unknown();

  bool failed() const { return error_.has_value(); }
  // Requires failed().
  std::unexpected<Error> failure() const { return fail(*error_); }
  Status status() const { return failed() ? Status(failure()) : Status(); }

 private:
  Args args_;
  size_t position_ = 0;
  std::string_view keyword_ = "the command";
  std::optional<std::string> error_;
};

}  // namespace guccho::search
