// Each item becomes its text. A float of 16 or 32 bits becomes the double of exactly its value.
#include "node/types/json/cbor.h"

#include <fmt/core.h>

#include <bit>
#include <cmath>

#include "node/rdb/input.h"
#include "node/types/json/limits.h"
#include "node/types/json/text.h"

namespace guccho::json {
namespace {

double float_of(uint64_t bits, size_t width) {
  if (width == 8) return std::bit_cast<double>(bits);
  if (width == 4) return std::bit_cast<float>(static_cast<uint32_t>(bits));
  const auto exponent = static_cast<int>((bits >> 10) & 31);
  const auto fraction = static_cast<double>(bits & 1023);
  if (exponent == 31) return NAN;
  const double size = exponent == 0 ? std::ldexp(fraction, -24) : std::ldexp(fraction + 1024, exponent - 25);
  return (bits >> 15) != 0 ? -size : size;
}

class CborPrinter {
 public:
  CborPrinter(rdb::Input& in, Buffer& out) : in_(in), out_(out) {}

  void print_item(size_t depth) {
    const Head head = read_head();
    switch (head.major) {
      case Major::kUnsigned:
        return out_.append(std::to_string(head.argument));
      case Major::kNegative:
        return out_.append(head.argument == UINT64_MAX ? "-18446744073709551616"
                                                       : fmt::format("-{}", head.argument + 1));
      case Major::kBytes:
        return in_.refuse("a byte string");
      case Major::kText:
        return print_string(out_, in_.take(head.argument));
      case Major::kArray:
      case Major::kMap:
        return depth == kMostDepth ? in_.refuse(std::string(kTooDeep)) : print_container(head, depth + 1);
      case Major::kTag:
        return print_typed_array(head.argument);
      case Major::kSimple:
        return head.width > 1 ? print_real(float_of(head.argument, head.width)) : print_constant(head.argument);
    }
  }

 private:
  enum class Major : uint8_t { kUnsigned, kNegative, kBytes, kText, kArray, kMap, kTag, kSimple };
  struct Head {
    Major major;
    uint64_t argument;
    size_t width;  // the argument's own bytes
  };

  Head read_head() {
    const uint8_t byte = in_.u8();
    const unsigned low = byte & 31U;
    if (low > 27) in_.refuse("an item of indefinite length");
    const size_t width = low < 24 ? 0 : size_t{1} << (low & 3);
    return {static_cast<Major>(byte >> 5), width == 0 ? low : in_.big_endian(width), width};
  }

  bool begin_element(uint64_t position) {
    if (position != 0) out_.push_back(',');
    if (out_.size() > kMostTextBytes) in_.refuse(std::string(kTooLong));
    return in_.whole();
  }

  void print_container(const Head& head, size_t depth) {
    out_.push_back(head.major == Major::kMap ? '{' : '[');
    for (uint64_t i = 0; i < head.argument && begin_element(i); ++i) {
      print_item(depth);
      if (head.major != Major::kMap) continue;
      out_.push_back(':');
      print_item(depth);
    }
    out_.push_back(head.major == Major::kMap ? '}' : ']');
  }

  // The bits of the RFC's tags are 010, float, signed, little-endian, and two for the width.
  void print_typed_array(uint64_t tag) {
    constexpr uint64_t kBfloat16 = 65536;
    const bool is_float = (tag & 16) != 0 || tag == kBfloat16;
    const size_t width = size_t{is_float ? 2U : 1U} << (tag & 3);
    const bool is_known = tag == kBfloat16 || (tag >= 64 && tag <= 86 && ((tag & 4) != 0) == (width > 1));
    const Head bytes = read_head();
    if (!is_known || bytes.major != Major::kBytes || bytes.argument % width != 0)
      return in_.refuse(fmt::format("an item with the tag {}", tag));
    out_.push_back('[');
    for (uint64_t i = 0; i < bytes.argument / width && begin_element(i); ++i) {
      if (is_float) {
        const uint64_t bits = in_.little_endian(width);
        print_real(tag == kBfloat16 ? float_of(bits << 16, 4) : float_of(bits, width));
      } else {
        out_.append((tag & 8) != 0 ? std::to_string(in_.signed_little_endian(width))
                                   : std::to_string(in_.little_endian(width)));
      }
    }
    out_.push_back(']');
  }

  void print_real(double value) {
    if (!std::isfinite(value)) return in_.refuse("a number that is not finite");
    packed_.clear();
    pack_real(packed_, value);
    print_scalar(out_, Value(packed_.data()));
  }

  void print_constant(uint64_t number) {
    constexpr uint64_t kFirst = 20;
    constexpr std::array kConstants = {"false", "true", "null"};
    number - kFirst < kConstants.size() ? out_.append(kConstants.at(number - kFirst)) : in_.refuse("a simple value");
  }

  rdb::Input& in_;
  Buffer& out_;
  Buffer packed_;
};

}  // namespace

Status print_cbor(Buffer& out, std::string_view cbor) {
  rdb::Input in(cbor);
  CborPrinter(in, out).print_item(0);
  if (in.whole() && in.position() == cbor.size()) return {};
  return fail(fmt::format("unsupported CBOR at byte {}: {}", in.position(),
                          in.error() ? in.error()->text : "the item does not end with its string"));
}

}  // namespace guccho::json
