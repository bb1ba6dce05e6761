// Packs simdjson's tree.
#include "node/types/json/parser.h"

#include <simdjson.h>

#include "node/types/json/limits.h"

namespace guccho::json {
namespace {

void pack_parsed(Buffer& out, simdjson::dom::element value) {
  using Type = simdjson::dom::element_type;
  switch (value.type()) {
    case Type::OBJECT: {
      const size_t start = open_container(out);
      const simdjson::dom::object members = value.get_object().value_unsafe();
      for (const simdjson::dom::key_value_pair member : members) {
        pack_string(out, member.key);
        pack_parsed(out, member.value);
      }
      return close_unchecked_object(out, start);
    }
    case Type::ARRAY: {
      const size_t start = open_container(out);
      const simdjson::dom::array items = value.get_array().value_unsafe();
      uint32_t count = 0;
      for (auto item = items.begin(); item != items.end(); ++item, ++count) pack_parsed(out, *item);
      return close_container(out, start, Kind::kArray, count);
    }
    case Type::STRING:
      return pack_string(out, value.get_string().value_unsafe());
    case Type::INT64:
      return pack_integer(out, value.get_int64().value_unsafe());
    case Type::UINT64:
      return pack_unsigned(out, value.get_uint64().value_unsafe());
    case Type::DOUBLE:
      return pack_real(out, value.get_double().value_unsafe());
    case Type::BOOL:
      return pack_boolean(out, value.get_bool().value_unsafe());
    case Type::NULL_VALUE:
      return pack_tag(out, kNull);
  }
}

}  // namespace

struct Parser::Library {
  simdjson::dom::parser parser;
};

Parser::Parser() = default;
Parser::~Parser() = default;

Status Parser::parse(std::string_view text, Buffer& out) {
  constexpr size_t kMostKeptCapacity = size_t{96} << 10;
  if (text.size() > kMostTextBytes) return fail(std::string(kTooLong));
  if (!library_) library_ = std::make_unique<Library>();
  simdjson::dom::parser& parser = library_->parser;
  simdjson::dom::element root;
  const bool is_parsed = !text.empty() &&
                         (parser.capacity() != 0 || parser.allocate(text.size(), kMostDepth) == simdjson::SUCCESS) &&
                         parser.parse(text.data(), text.size()).get(root) == simdjson::SUCCESS;
  if (is_parsed) pack_parsed(out, root);
  if (text.size() > kMostKeptCapacity) library_.reset();
  // simdjson tells no position. It also refuses a byte order mark, integers beyond 64 bits, and the last allowed level.
  return is_parsed ? Status() : parse_as_stream(text, out);
}

bool is_utf8(std::string_view text) {
  return simdjson::validate_utf8(text.data(), text.size());
}

}  // namespace guccho::json
