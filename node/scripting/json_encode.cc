// cjson.encode. A table whose keys are all positive integers is an array, with null in its gaps. Any other table is an
// object, and so is an empty one without the mark of an array.
#include <algorithm>
#include <array>
#include <charconv>
#include <climits>
#include <cmath>
#include <cstdint>

#include "node/base/decimal.h"
#include "node/scripting/json.h"
#include "node/scripting/text_builder.h"

namespace guccho::scripting {
namespace {

// For each byte, the letter behind its backslash; 0 for a byte that stands for itself.
constexpr std::array<char, 256> kEscapeLetters = [] {
  std::array<char, 256> letters{};
  std::fill_n(letters.begin(), ' ', 'u');
  letters[0x7f] = 'u';
  constexpr std::string_view kBytes = "\b\t\n\f\r\"\\/";
  for (size_t i = 0; i < kBytes.size(); ++i) letters[static_cast<uint8_t>(kBytes[i])] = "btnfr\"\\/"[i];
  return letters;
}();

class JsonEncoder {
 public:
  explicit JsonEncoder(lua_State* lua) : lua_(lua), settings_(JsonSettings::of(lua)), out_(lua) {}

  // Writes the value on top of the stack, which stays there.
  void value(int depth) {
    switch (lua_type(lua_, -1)) {
      case LUA_TSTRING:
        return string(text_at(lua_, -1));
      case LUA_TNUMBER:
        return number(-1);
      case LUA_TBOOLEAN:
        return out_.append(lua_toboolean(lua_, -1) != 0 ? "true" : "false");
      case LUA_TTABLE:
        return table(depth + 1);
      case LUA_TNIL:
        return out_.append("null");
      default:
        if (!lua_islightuserdata(lua_, -1) || lua_touserdata(lua_, -1) != nullptr) refuse(-1, "type not supported");
        return out_.append("null");
    }
  }

  void push_result() { out_.push_result(); }

 private:
  void refuse(int index, const char* reason) {
    luaL_error(lua_, "Cannot serialise %s: %s", luaL_typename(lua_, index), reason);
  }

  void string(std::string_view text) {
    out_.append('"');
    size_t written = 0;
    for (size_t at = 0; at < text.size(); ++at) {
      const auto byte = static_cast<uint8_t>(text[at]);
      const char letter = kEscapeLetters[byte];
      if (letter == 0) continue;
      constexpr std::string_view kHex = "0123456789abcdef";
      const char escape[] = {'\\', letter, '0', '0', kHex[byte >> 4], kHex[byte & 15]};
      out_.append(text.substr(written, at - written));
      out_.append({escape, letter == 'u' ? sizeof escape : 2});
      written = at + 1;
    }
    out_.append(text.substr(written));
    out_.append('"');
  }

  void number(int index) {
    const double real = lua_tonumber(lua_, index);
    if (!std::isfinite(real)) {
      if (settings_.encode_invalid == JsonSettings::kRefuse) refuse(index, "must not be NaN or Inf");
      if (settings_.encode_invalid == JsonSettings::kAsNull) return out_.append("null");
      if (std::isnan(real)) return out_.append("nan");
    }
    char text[32];
    if (real != 0 && std::abs(real) < 1e15 && real == static_cast<double>(static_cast<int64_t>(real))) {
      const std::string_view digits(text, write_decimal(text, static_cast<int64_t>(real)));
      if (std::ssize(digits) <= settings_.precision) return out_.append(digits);
    }
    const auto printed = std::to_chars(text, std::end(text), real, std::chars_format::general, settings_.precision);
    out_.append({text, printed.ptr});
  }

  void table(int depth) {
    if (depth > settings_.encode_depth || lua_checkstack(lua_, 3) == 0) {
      luaL_error(lua_, "Cannot serialise, excessive nesting (%d)", depth);
    }
    if (is_marked_as_array()) return array(static_cast<int64_t>(lua_objlen(lua_, -1)), depth);
    const int64_t length = array_length();
    length > 0 ? array(length, depth) : object(depth);
  }

  bool is_marked_as_array() {
    if (luaL_getmetafield(lua_, -1, kArrayMark) == 0) return false;
    const bool marked = lua_toboolean(lua_, -1) != 0;
    lua_pop(lua_, 1);
    return marked;
  }

  // 0 for an object.
  int64_t array_length() {
    int64_t length = 0;
    int64_t elements = 0;
    for (lua_pushnil(lua_); lua_next(lua_, -2) != 0; lua_pop(lua_, 1)) {
      const double key = lua_type(lua_, -2) == LUA_TNUMBER ? lua_tonumber(lua_, -2) : 0;
      if (key < 1 || key > INT_MAX || std::floor(key) != key) {
        lua_pop(lua_, 2);
        return 0;
      }
      length = std::max(length, static_cast<int64_t>(key));
      ++elements;
    }
    const bool too_sparse =
        settings_.sparse_ratio > 0 && length > elements * settings_.sparse_ratio && length > settings_.sparse_safe;
    if (too_sparse && settings_.sparse_as_object == 0) refuse(-1, "excessively sparse array");
    return too_sparse ? 0 : length;
  }

  void array(int64_t length, int depth) {
    out_.append('[');
    for (int64_t i = 1; i <= length; ++i) {
      if (i > 1) out_.append(',');
      lua_rawgeti(lua_, -1, static_cast<int>(i));
      value(depth);
      lua_pop(lua_, 1);
    }
    out_.append(']');
  }

  void object(int depth) {
    out_.append('{');
    bool first = true;
    for (lua_pushnil(lua_); lua_next(lua_, -2) != 0; lua_pop(lua_, 1)) {
      if (!std::exchange(first, false)) out_.append(',');
      if (lua_type(lua_, -2) == LUA_TSTRING) {
        string(text_at(lua_, -2));
      } else if (lua_type(lua_, -2) == LUA_TNUMBER) {
        out_.append('"');
        number(-2);
        out_.append('"');
      } else {
        refuse(-2, "table key must be a number or string");
      }
      out_.append(':');
      value(depth);
    }
    out_.append('}');
  }

  lua_State* lua_;
  const JsonSettings& settings_;
  TextBuilder out_;
};

}  // namespace

int json_encode(lua_State* lua) {
  luaL_argcheck(lua, lua_gettop(lua) == 1, 1, "expected 1 argument");
  JsonEncoder encoder(lua);
  encoder.value(0);
  encoder.push_result();
  return 1;
}

}  // namespace guccho::scripting
