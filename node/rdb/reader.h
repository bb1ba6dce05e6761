// Reading RDB: a push parser. Bytes go in as they arrive, records come out; nothing is ever read twice.
//
// Reads all versions. Input is untrusted: every length is checked against what is there or a stated limit before
// memory is taken, and an error names the offset in the stream.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "node/base/result.h"
#include "node/rdb/codec.h"
#include "node/rdb/format.h"
#include "node/rdb/input.h"
#include "node/rdb/record.h"

namespace guccho::rdb {

// Data that only a Redis module can read.
struct ModuleData {
  std::string type;                // nine letters, such as "MBbloom--"
  std::optional<std::string> key;  // nothing: data beside the keys, such as index definitions
  std::string first_text = {};     // if it is short. In Redis' search module it is the name of the first index

  bool has_search_indexes() const;
  // A clause for a message.
  std::string description() const;
};

// Receives what was read, in the order of the stream. An error stops the reader and is what feed() returns.
class RecordSink {
 public:
  virtual ~RecordSink() = default;
  virtual Status record(Record&& record) = 0;
  // Most records are a string that lies in the input as it is. A sink that copies it anyway saves building a Record.
  virtual Status string_record(std::string_view key, std::string_view value, std::optional<UnixMillis> expiry) {
    return record({.key = std::string(key), .expiry = expiry, .value = std::string(value)});
  }
  // With Parts: a long string of so many bytes is about to be read. The sink may refuse it.
  virtual Status make_room(uint64_t /*bytes*/) { return {}; }
  // The records that follow are of this database.
  virtual Status select(uint64_t database) {
    if (database == 0) return {};
    return fail("database " + std::to_string(database) + ": only database 0 exists here");
  }
  virtual Status aux(std::string_view name, std::string_view value) = 0;
  // The source of a function library (FUNCTION2).
  virtual Status function(std::string_view code) = 0;
  // Refuses by default. A module that was never used writes records of zeros, and those reach no sink.
  virtual Status module_data(const ModuleData& data);
};

// Gets each value as it is encoded in the stream, beside the sink. Strings for string_record() do not come here.
class ValueTap {
 public:
  virtual ~ValueTap() = default;
  // `head` has the key and its expiry.
  virtual void begin_value(const Record& head, uint8_t type, int version) = 0;
  virtual void value_bytes(std::string_view bytes) = 0;
  virtual void end_value() = 0;
};

// How a reader hands big values over, so that nobody holds one twice. See Record::first.
struct Parts {
  static constexpr size_t kUsualBytes = size_t{128} << 10;

  // A part ends once it takes so much memory. It holds whole elements of a collection, however long they are.
  size_t bytes = kUsualBytes;
  // The size of the stream, where it is known. No memory is taken for a string that reaches beyond it.
  uint64_t stream_bytes = UINT64_MAX;
  // For a sink that only checks the stream: a long element that needs no check arrives empty.
  bool drops_long_elements = false;
};

class Reader {
 public:
  // Without `parts` each value is one record.
  explicit Reader(RecordSink& sink, std::optional<Parts> parts = std::nullopt) : sink_(sink), in_parts_(parts) {}

  void set_tap(ValueTap* tap) { tap_ = tap; }

  // Takes the next bytes; returns how many of them belong to the RDB: all, until its end was among them. After an
  // error, or after the end, the reader takes no more.
  Result<size_t> feed(std::string_view bytes);
  // Whether the end was read and the checksum was right.
  bool finished() const { return state_ == State::kDone; }
  // Bytes taken so far.
  uint64_t offset() const { return offset_; }
  // What to say when the input ended: an error that names the offset unless finished().
  Status end_of_input() const;
  // One value as it follows its key in a stream, all of it: type byte and value (DUMP). For a fresh reader, which is of
  // no further use. An empty collection reaches no sink.
  Status read_value(std::string_view type_and_value, int version);

  // Keys left out because their collection was empty, as Redis leaves them out.
  uint64_t empty_keys() const { return empty_keys_; }

 private:
  enum class State : uint8_t {
    kHeader,
    kOpcode,
    kKey,
    kEarliest,
    kCount,
    kString,
    kTimed,
    kTriple,
    kScored,
    kOwn,
    kModuleKey,
    kModuleField,
    kChecksum,
    kDone,
    kFailed
  };

  // One step: reads one unit, or leaves the input where it was and returns false for want of bytes.
  Result<bool> step();
  Status read_unit(Input& in);
  // Moves on behind so many bytes of the buffer.
  void pass(size_t bytes);
  uint64_t crc_of_taken() const;
  void tell_tap(State before_step);
  std::unexpected<Error> at_offset(const Error& error) const;
  Status read_header(Input& in);
  Status read_opcode(Input& in);
  Status read_special(Input& in, Opcode opcode);
  Status read_key(Input& in);
  Status read_count(Input& in);
  Status read_value_string(Input& in);
  Status read_scored(Input& in);
  Status read_earliest(Input& in);
  Status read_timed(Input& in);
  Status read_triple(Input& in);
  Status read_slot_import(Input& in);
  Status read_own(Input& in);
  Status read_checksum(Input& in);
  Status start_value(uint8_t type);
  // After an element that takes about so much memory.
  Status end_element(size_t bytes);
  Status finish_value();
  Status deliver();

  // ---- reader_parts.cc ----
  bool is_part_full(size_t bytes) const;
  Status deliver_part(Value&& value);
  Status begin_long_string(LongString string, size_t head_size);
  Result<bool> step_in_long_string();
  Status end_long_element();
  Value take_string_part();

  // ---- reader_modules.cc ----
  Status read_module_head(Input& in, bool has_key);
  Status read_module_field(Input& in);

  RecordSink& sink_;
  ValueTap* tap_ = nullptr;
  bool is_tapping_ = false;
  const std::optional<Parts> in_parts_;
  State state_ = State::kHeader;
  std::string buffer_;   // bytes not yet taken
  size_t taken_ = 0;     // of buffer_
  uint64_t offset_ = 0;  // of the stream, at taken_
  uint64_t crc_ = 0;     // of the stream before buffer_
  int version_ = 0;
  std::string later_version_;  // the header, if it names a version after version_

  // The record being read.
  Record record_;
  const TypeInfo* type_ = nullptr;
  uint64_t strings_left_ = 0;
  bool has_whole_value_ = false;  // in buffer_
  size_t elements_ = 0;           // for Record::elements
  ValueParts parts_;
  size_t part_bytes_ = 0;  // that parts_ takes in memory
  int64_t earliest_ = 0;
  std::unique_ptr<ValueReader> own_reader_;
  uint64_t empty_keys_ = 0;

  // The long string being read.
  struct Long {
    LongString string;
    std::string unit;  // the bytes of its unit, up to the end of the string's head
    std::string decoded = {};
    bool dropped = false;
  };
  std::optional<Long> long_;

  // The module's record being passed over.
  struct Module {
    ModuleData data;
    bool has_content = false;
    bool has_had_text = false;
    bool keeps_text = false;  // the string that is being read
    uint64_t string_left = 0;
  };
  Module module_;
};

}  // namespace guccho::rdb
