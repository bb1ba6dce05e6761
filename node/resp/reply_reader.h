// Takes a whole reply apart, as ReplyFramer has cut it. A reply of another type than asked for reads as empty or 0.
#pragma once

#include <cstdint>
#include <string_view>

namespace guccho::resp {

// Of a bulk, verbatim or simple string, or of an error.
std::string_view text_of(std::string_view reply);
int64_t integer_of(std::string_view reply);

// The elements of an array, a set or a push, each a whole reply.
class Elements {
 public:
  explicit Elements(std::string_view reply);

  size_t left() const { return left_; }
  // Empty when none is left.
  std::string_view next();
  // The bytes of all that are left.
  std::string_view rest() const { return rest_; }

 private:
  std::string_view rest_;
  size_t left_ = 0;
};

}  // namespace guccho::resp
