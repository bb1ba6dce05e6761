// cjson.decode. The text ends at its first zero byte, and every Lua string has one behind it. Unless a setting forbids
// it, a number is anything that strtod reads, such as 0x10, +1, inf or nan.
#include <strings.h>
#include <utf8proc.h>

#include <charconv>
#include <cstdint>
#include <cstdlib>
#include <cstring>
#include <optional>

#include "node/scripting/json.h"
#include "node/scripting/text_builder.h"

namespace guccho::scripting {
namespace {

// Error texts show these names.
enum class Token : uint8_t {
  kObject,
  kObjectEnd,
  kArray,
  kArrayEnd,
  kColon,
  kComma,
  kString,
  kNumber,
  kBoolean,
  kNull,
  kEnd
};
constexpr const char* kTokenNames[] = {"T_OBJ_BEGIN", "T_OBJ_END", "T_ARR_BEGIN", "T_ARR_END", "T_COLON", "T_COMMA",
                                       "T_STRING",    "T_NUMBER",  "T_BOOLEAN",   "T_NULL",    "T_END"};

bool is_decimal_digit(char c) {
  return c >= '0' && c <= '9';
}

// Whether the text begins as a number that strtod knows and JSON does not.
bool is_lax_number(const char* text) {
  if (*text == '+') return true;
  if (*text == '-') ++text;
  if (*text == '0') return text[1] == 'x' || text[1] == 'X' || is_decimal_digit(text[1]);
  return strncasecmp(text, "inf", 3) == 0 || strncasecmp(text, "nan", 3) == 0;
}

// The UTF-16 unit of an escape such as \u00e9.
std::optional<uint32_t> escaped_unit(const char* text) {
  if (text[0] != '\\' || text[1] != 'u' || strnlen(text, 6) < 6) return std::nullopt;
  uint32_t unit = 0;
  if (std::from_chars(text + 2, text + 6, unit, 16).ptr != text + 6) return std::nullopt;
  return unit;
}

void append_utf8(TextBuilder& out, uint32_t code) {
  utf8proc_uint8_t bytes[4];
  const auto size = utf8proc_encode_char(static_cast<utf8proc_int32_t>(code), bytes);
  out.append({reinterpret_cast<const char*>(bytes), static_cast<size_t>(size)});
}

class JsonDecoder {
 public:
  JsonDecoder(lua_State* lua, const char* text)
      : lua_(lua), settings_(JsonSettings::of(lua)), text_(text), at_(text), unescaped_(lua) {}

  void document() {
    value(next("value"), 0);
    expect(Token::kEnd, "the end");
  }

 private:
  void refuse(const char* found, const char* place) {
    luaL_error(lua_, "Expected %s but found %s at character %d", expected_, found, static_cast<int>(place - text_ + 1));
  }
  void refuse(Token found) { refuse(kTokenNames[static_cast<size_t>(found)], token_at_); }

  void expect(Token wanted, const char* expected) {
    if (const Token found = next(expected); found != wanted) refuse(found);
  }

  // Reads a token, and pushes its value if it has one. `expected` is for the text of an error.
  Token next(const char* expected) {
    expected_ = expected;
    while (*at_ == ' ' || *at_ == '\t' || *at_ == '\n' || *at_ == '\r') ++at_;
    token_at_ = at_;
    switch (*at_++) {
      case '{':
        return Token::kObject;
      case '}':
        return Token::kObjectEnd;
      case '[':
        return Token::kArray;
      case ']':
        return Token::kArrayEnd;
      case ':':
        return Token::kColon;
      case ',':
        return Token::kComma;
      case '"':
        string();
        return Token::kString;
      default:
        --at_;
        return *at_ == '\0' ? Token::kEnd : word();
    }
  }

  bool takes(std::string_view literal) {
    if (*at_ != literal.front() || std::strncmp(at_, literal.data(), literal.size()) != 0) return false;
    at_ += literal.size();
    return true;
  }

  Token word() {
    if (takes("null")) {
      lua_pushlightuserdata(lua_, nullptr);
      return Token::kNull;
    }
    if (const bool is_true = takes("true"); is_true || takes("false")) {
      lua_pushboolean(lua_, is_true ? 1 : 0);
      return Token::kBoolean;
    }
    const bool allows_lax = settings_.decode_invalid == JsonSettings::kAllow;
    if (*at_ == '-' || is_decimal_digit(*at_)) {
      if (!allows_lax && is_lax_number(at_)) refuse("invalid number", at_);
    } else if (!allows_lax || !is_lax_number(at_)) {
      refuse("invalid token", at_);
    }
    char* end = nullptr;
    lua_pushnumber(lua_, std::strtod(at_, &end));
    if (end == at_) refuse("invalid number", at_);
    at_ = end;
    return Token::kNumber;
  }

  // The bytes up to the next quote or backslash.
  std::string_view plain_run() {
    const char* begin = at_;
    at_ += std::strcspn(at_, "\"\\");
    if (*at_ == '\0') refuse("unexpected end of string", at_);
    return {begin, at_};
  }

  void string() {
    const std::string_view first = plain_run();
    if (*at_ == '"') {
      push(lua_, first);
    } else {
      unescaped_.append(first);
      while (*at_ == '\\') {
        at_[1] == 'u' ? unicode_escape() : letter_escape();
        unescaped_.append(plain_run());
      }
      unescaped_.push_result();
    }
    ++at_;
  }

  void letter_escape() {
    const size_t index = std::string_view("btnfr\"\\/").find(at_[1]);
    if (index == std::string_view::npos) return refuse("invalid escape code", at_);
    unescaped_.append("\b\t\n\f\r\"\\/"[index]);
    at_ += 2;
  }

  void unicode_escape() {
    const auto is_in = [](std::optional<uint32_t> unit, uint32_t block) { return unit && (*unit & 0xfc00) == block; };
    constexpr uint32_t kHigh = 0xd800;  // the two halves of a surrogate pair
    constexpr uint32_t kLow = 0xdc00;
    const std::optional<uint32_t> first = escaped_unit(at_);
    const bool is_pair = is_in(first, kHigh);
    const std::optional<uint32_t> second = is_pair ? escaped_unit(at_ + 6) : std::nullopt;
    if (!first || is_in(first, kLow) || (is_pair && !is_in(second, kLow))) {
      return refuse("invalid unicode escape code", at_);
    }
    append_utf8(unescaped_, is_pair ? 0x10000 + ((*first - kHigh) << 10) + (second.value_or(kLow) - kLow) : *first);
    at_ += is_pair ? 12 : 6;
  }

  // Leaves the value that begins with this token on the stack.
  void value(Token first, int depth) {
    if (first >= Token::kString && first <= Token::kNull) return;
    if (first != Token::kObject && first != Token::kArray) return refuse(first);
    if (++depth > settings_.decode_depth ||
        lua_checkstack(lua_, first == Token::kObject || settings_.mark_arrays != 0 ? 3 : 2) == 0) {
      luaL_error(lua_, "Found too many nested data structures (%d) at character %d", depth,
                 static_cast<int>(at_ - text_));
    }
    lua_newtable(lua_);
    first == Token::kObject ? object(depth) : array(depth);
  }

  // Reads what follows an element. False at the end of the collection.
  bool has_more(Token end, const char* expected) {
    const Token found = next(expected);
    if (found != end && found != Token::kComma) refuse(found);
    return found != end;
  }

  void object(int depth) {
    Token key = next("object key string");
    if (key == Token::kObjectEnd) return;
    for (;; key = next("object key string")) {
      if (key != Token::kString) refuse(key);
      expect(Token::kColon, "colon");
      value(next("value"), depth);
      lua_rawset(lua_, -3);
      if (!has_more(Token::kObjectEnd, "comma or object end")) return;
    }
  }

  // Each array gets its own metatable, so a script that changes one changes no other.
  void mark_as_array() {
    lua_createtable(lua_, 0, 1);
    lua_pushboolean(lua_, 1);
    lua_setfield(lua_, -2, kArrayMark);
    lua_setmetatable(lua_, -2);
  }

  void array(int depth) {
    if (settings_.mark_arrays != 0) mark_as_array();
    Token first = next("value");
    if (first == Token::kArrayEnd) return;
    for (int index = 1;; ++index, first = next("value")) {
      value(first, depth);
      lua_rawseti(lua_, -2, index);
      if (!has_more(Token::kArrayEnd, "comma or array end")) return;
    }
  }

  lua_State* lua_;
  const JsonSettings& settings_;
  const char* const text_;
  const char* at_;
  const char* token_at_ = nullptr;
  const char* expected_ = "";
  TextBuilder unescaped_;
};

}  // namespace

int json_decode(lua_State* lua) {
  luaL_argcheck(lua, lua_gettop(lua) == 1, 1, "expected 1 argument");
  size_t size = 0;
  const char* text = luaL_checklstring(lua, 1, &size);
  if (size >= 2 && (text[0] == '\0' || text[1] == '\0')) {
    return luaL_error(lua, "JSON parser does not support UTF-16 or UTF-32");
  }
  JsonDecoder(lua, text).document();
  return 1;
}

}  // namespace guccho::scripting
