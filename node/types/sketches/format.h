// Describes the value of one type of sketch in RDB, where it is a type of Redis' module. After the module's ID come
//
//   the head:   fields with the dimensions and counts
//   the tables: strings whose bytes are all valid; one after the other, they are the beginning of the sketch's array
//   the tail:   fields that need checks, which fill the rest of the array
//
// The shared code streams the tables page by page, and handles a tail whole.
#pragma once

#include <string>
#include <vector>

#include "node/rdb/codec.h"
#include "node/rdb/module_fields.h"
#include "node/types/sketches/editor.h"

namespace guccho::sketches {

inline constexpr uint64_t kMaxTableBytes = rdb::kMaxString;
inline constexpr uint64_t kMaxTailBytes = uint64_t{80} << 20;

class Format {
 public:
  struct Names {
    store::Type type;
    std::string_view module_type;
    std::string_view noun;
    // It takes the header and the tables in chunks. Empty for a type without tables.
    std::string_view chunk_command;
    uint64_t version = 0;  // the one that we write; we also read all earlier ones
    decltype(rdb::TypeInfo::make_reader) make_reader;
  };
  explicit Format(const Names& own) : names(own) {}
  virtual ~Format() = default;

  // Checks untrusted input. The result means nothing unless `in` is whole afterwards.
  virtual Result<Head> read_head(rdb::Input& in, uint64_t version) const = 0;
  virtual void append_head(std::string& out, const Head& head) const = 0;
  // The head as the first chunk.
  virtual std::string encode_header(const Head& head) const;
  virtual Result<Head> decode_header(std::string_view header) const;

  // The offset at which each table ends.
  virtual std::vector<uint64_t> table_ends(const Head& head) const = 0;
  // The number that precedes a table of this size, if any does.
  virtual std::optional<uint64_t> table_label(const Head& /*head*/, uint64_t /*size*/, uint64_t /*version*/) const {
    return std::nullopt;
  }
  // The size of the array before the tail is loaded.
  virtual uint64_t array_size(const Head& head) const { return table_ends(head).back(); }

  // No string in a tail is compressed.
  virtual std::string tail(const Sketch& /*sketch*/) const { return {}; }
  // Checks an untrusted tail, and gives it and the head the form in which we write them.
  virtual Status normalize(Head& /*head*/, std::string& tail) const {
    return tail.empty() ? Status() : damaged("has too many fields");
  }
  virtual void load_tail(Editor& /*editor*/, std::string_view /*tail*/) const {}
  // All that `guccho compare` compares beside the tables.
  virtual std::string compared_text(const Head& head, std::string_view /*tail*/) const { return encode_header(head); }

  store::Entry* create(store::Keyspace& keyspace, const store::KeyRef& key, const Head& head) const {
    return Editor::create(keyspace, key, names.type, head, array_size(head));
  }
  uint64_t module_id() const { return rdb::module_id(names.module_type, names.version); }

  std::unexpected<Error> damaged(std::string_view how) const {
    return fail("a " + std::string(names.noun) + " that " + std::string(how));
  }

  const Names names;
};

inline void append_plain_string_field(std::string& out, std::string_view bytes) {
  rdb::append_tag(out, rdb::ModuleTag::kString);
  rdb::append_length(out, bytes.size());
  out += bytes;
}

inline std::string_view read_plain_string_field(rdb::Input& in) {
  rdb::expect_tag(in, rdb::ModuleTag::kString);
  return in.take(in.length());
}

std::unique_ptr<rdb::Codec> make_codec(const Format& format);
std::unique_ptr<rdb::ValueReader> make_reader(const Format& format);

// For Names::make_reader.
template <const Format& (*kFormat)()>
std::unique_ptr<rdb::ValueReader> reader_for(rdb::ValueType /*type*/) {
  return make_reader(kFormat());
}

}  // namespace guccho::sketches
