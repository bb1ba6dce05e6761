// Passing over the data of Redis modules, unless a codec claims it.
#include <fmt/core.h>

#include <algorithm>
#include <utility>

#include "node/base/words.h"
#include "node/rdb/modules.h"
#include "node/rdb/reader.h"

namespace guccho::rdb {
namespace {

// Reads the head of a string, and returns the number of bytes that follow it.
uint64_t read_string_head(Input& in) {
  const uint8_t first = in.peek_u8();
  if ((first >> 6) != 3) return in.length();
  const auto encoding = static_cast<StringEncoding>(in.u8() & 0x3f);
  if (encoding < StringEncoding::kLzf) return uint64_t{1} << static_cast<int>(encoding);
  if (encoding != StringEncoding::kLzf) in.refuse(fmt::format("unknown string encoding {:#04x}", first));
  const uint64_t packed_size = in.length();
  in.length();
  return packed_size;
}

}  // namespace

std::string module_type_name(uint64_t id) {
  std::string name;
  for (int shift = 58; shift >= 10; shift -= 6) name += kModuleLetters[(id >> shift) & 63];
  return name;
}

bool ModuleData::has_search_indexes() const {
  constexpr std::string_view kOfSearch[] = {"ft_index0", "scdtype00", "Vk-Search", "SchMgr-VS"};
  return !key && std::ranges::count(kOfSearch, type) != 0;
}

std::string ModuleData::description() const {
  if (!has_search_indexes()) return "data of the module type " + type;
  const std::string name = type == "ft_index0" ? first_text.substr(0, first_text.find('\0')) : "";
  return fmt::format("search indexes{} of the module type {}",
                     name.empty() ? "" : ", such as " + quote_word(name) + ",", type);
}

Status RecordSink::module_data(const ModuleData& data) {
  return fail(fmt::format(
      "{} cannot be read. `guccho restore --skip-modules` takes the other keys from such a file{}", data.description(),
      data.has_search_indexes() ? ", and `guccho import` copies indexes from a running server" : ""));
}

Status Reader::read_module_head(Input& in, bool has_key) {
  const Input at_key = in;
  std::optional<std::string> key = has_key ? std::optional(in.string()) : std::nullopt;
  const uint64_t id = in.length();
  if (!has_key) {
    if (static_cast<ModuleTag>(in.length()) != ModuleTag::kUnsigned) in.refuse("a damaged record of a module");
    in.length();  // whether it stands before or after the keys
  }
  if (!in.whole()) return {};
  type_ = has_key ? find_module_form(id) : nullptr;
  if (type_ != nullptr) {
    in = at_key;
    state_ = State::kKey;
    return {};
  }
  module_ = {.data = {module_type_name(id), std::move(key)}, .has_content = has_key};
  state_ = State::kModuleField;
  return {};
}

Status Reader::read_module_field(Input& in) {
  if (module_.string_left != 0) {
    constexpr uint64_t kPiece = 16 << 10;
    const std::string_view piece = in.take(std::min(module_.string_left, kPiece));
    module_.string_left -= piece.size();
    if (module_.keeps_text) module_.data.first_text += piece;
    return {};
  }
  const auto tag = static_cast<ModuleTag>(in.length());
  if (!in.whole()) return {};
  const bool is_plain_string = tag == ModuleTag::kString && (in.peek_u8() >> 6) != 3;
  uint64_t content = 0;
  switch (tag) {
    case ModuleTag::kEnd:
      state_ = State::kOpcode;
      record_ = {};
      return module_.has_content ? sink_.module_data(module_.data) : Status();
    case ModuleTag::kSigned:
    case ModuleTag::kUnsigned:
      content = in.length();
      break;
    case ModuleTag::kFloat:
    case ModuleTag::kDouble:
      content = in.little_endian(tag == ModuleTag::kFloat ? 4 : 8);
      break;
    case ModuleTag::kString:
      content = read_string_head(in);
      break;
    default:
      return fail(fmt::format("damaged data of the module type {}", module_.data.type));
  }
  if (!in.whole()) return {};
  module_.has_content |= content != 0;
  if (tag != ModuleTag::kString) return {};
  constexpr uint64_t kMaxKeptText = 128;
  module_.keeps_text = !std::exchange(module_.has_had_text, true) && is_plain_string && content <= kMaxKeptText;
  module_.string_left = content;
  return {};
}

}  // namespace guccho::rdb
