// Reads and writes the tagged fields of a module's value (modules.h), for the codecs of such types.
#pragma once

#include <bit>
#include <optional>
#include <string>

#include "node/rdb/input.h"
#include "node/rdb/modules.h"
#include "node/rdb/writer.h"

namespace guccho::rdb {

constexpr uint64_t version_in_module_id(uint64_t id) {
  return id & 1023;
}

inline void append_tag(std::string& out, ModuleTag tag) {
  append_length(out, std::to_underlying(tag));
}

inline void append_unsigned_field(std::string& out, uint64_t value) {
  append_tag(out, ModuleTag::kUnsigned);
  append_length(out, value);
}

inline void append_double_field(std::string& out, double value) {
  append_tag(out, ModuleTag::kDouble);
  append_little_endian(out, std::bit_cast<uint64_t>(value));
}

// The value ends with the end tag.
inline ValueForm form_of_module() {
  ValueForm form;
  append_tag(form.tail, ModuleTag::kEnd);
  return form;
}

inline void expect_tag(Input& in, ModuleTag tag) {
  if (in.length() != std::to_underlying(tag)) in.refuse("a module's value with a field of the wrong kind");
}

inline uint64_t read_unsigned_field(Input& in) {
  expect_tag(in, ModuleTag::kUnsigned);
  return in.length();
}

inline double read_double_field(Input& in) {
  expect_tag(in, ModuleTag::kDouble);
  return std::bit_cast<double>(in.little_endian(sizeof(double)));
}

// Returns a string of less than about `piece_bytes` whole. Of a longer one it reads only the head, and sets `rest`.
inline std::string begin_string_field(Input& in, size_t piece_bytes, std::optional<LongString>& rest) {
  expect_tag(in, ModuleTag::kString);
  Input ahead = in;
  ahead.stop_at_long_strings(piece_bytes);
  std::string whole = ahead.last_string();
  rest = ahead.long_string();
  if (rest) {
    in.take(ahead.position() - in.position());
  } else {
    in = ahead;
  }
  return whole;
}

// Appends about `piece_bytes` more of a long string, unless the input ends early. Returns false if it is damaged.
inline bool continue_string_field(Input& in, size_t piece_bytes, LongString& rest, std::string& out) {
  const size_t wanted = std::min<uint64_t>(rest.input_left(), piece_bytes);
  const std::string_view input = Input(in).take(wanted);
  if (input.empty()) {
    in.take(wanted);  // This asks the reader for more input.
    return true;
  }
  const Result<size_t> taken = rest.decode(input, piece_bytes, out);
  if (!taken || *taken == 0) return false;
  in.take(*taken);
  return true;
}

}  // namespace guccho::rdb
