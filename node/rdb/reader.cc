// The push parser: its states.
#include "node/rdb/reader.h"

#include <fmt/core.h>

#include <algorithm>

#include "node/base/words.h"
#include "node/base/crc.h"

namespace guccho::rdb {

namespace {

// What has been taken leaves the buffer once it is this much.
constexpr size_t kCompactAt = size_t{64} << 10;
// A buffer that a long key or member has grown beyond this is given back.
constexpr size_t kKeptBytes = size_t{1} << 20;

}  // namespace

Result<size_t> Reader::feed(std::string_view bytes) {
  if (state_ == State::kFailed) return fail("rdb: an earlier error ended this stream");
  if (state_ == State::kDone) return size_t{0};
  buffer_.append(bytes);
  while (state_ != State::kDone) {
    const State before = state_;
    const Result<bool> stepped = step();
    if (!stepped) {
      state_ = State::kFailed;
      return std::unexpected(stepped.error());
    }
    if (!*stepped) break;
    if (tap_ != nullptr) tell_tap(before);
  }
  const size_t left = buffer_.size() - taken_;
  if (state_ == State::kDone) {
    buffer_.clear();
    return bytes.size() - left;
  }
  if (taken_ >= kCompactAt || left == 0) {
    crc_ = crc_of_taken();
    buffer_.erase(0, taken_);
    taken_ = 0;
    if (buffer_.capacity() > kKeptBytes && left < kCompactAt) buffer_.shrink_to_fit();
  }
  return bytes.size();
}

Status Reader::read_value(std::string_view type_and_value, int version) {
  version_ = known_version_for(version);
  if (type_and_value.empty()) return fail("rdb: an empty payload");
  if (Status s = start_value(static_cast<uint8_t>(type_and_value.front())); !s) return s;
  buffer_.assign(1, '\0');  // the length of an empty key
  buffer_.append(type_and_value.substr(1));
  has_whole_value_ = true;
  while (state_ != State::kOpcode) {
    const Result<bool> stepped = step();
    if (!stepped) return std::unexpected(stepped.error());
    if (!*stepped) return fail("rdb: the value ends early");
  }
  if (taken_ != buffer_.size()) return fail("rdb: bytes after the value");
  return {};
}

Result<bool> Reader::step() {
  if (long_) return step_in_long_string();
  Input in(std::string_view(buffer_).substr(taken_));
  if (in_parts_) in.stop_at_long_strings(in_parts_->bytes);
  Status status = read_unit(in);
  if (in.short_of_bytes()) {
    std::optional<LongString> string = in.long_string();
    if (!string) return false;
    status = begin_long_string(std::move(*string), in.position());
  }
  if (in.error()) return at_offset(*in.error());
  if (!status) return at_offset(status.error());
  pass(in.position());
  return true;
}

void Reader::tell_tap(State before_step) {
  if (before_step == State::kKey) {
    is_tapping_ = true;
    tap_->begin_value(record_, type_->type, version_);
  } else if (state_ == State::kOpcode && std::exchange(is_tapping_, false)) {
    tap_->end_value();
  }
}

uint64_t Reader::crc_of_taken() const {
  return crc64(crc_, std::string_view(buffer_).substr(0, taken_));
}

void Reader::pass(size_t bytes) {
  if (is_tapping_) tap_->value_bytes(std::string_view(buffer_).substr(taken_, bytes));
  taken_ += bytes;
  offset_ += bytes;
}

std::unexpected<Error> Reader::at_offset(const Error& error) const {
  constexpr size_t kMaxShownKey = 100;
  const bool names_key = state_ == State::kOwn && !record_.key.empty();
  return fail(fmt::format("rdb: offset {}: {}{}", offset_, error.text,
                          names_key ? ", in the key " + quote_word(record_.key.substr(0, kMaxShownKey)) : ""));
}

Status Reader::read_unit(Input& in) {
  switch (state_) {
    case State::kHeader:
      return read_header(in);
    case State::kOpcode:
      return read_opcode(in);
    case State::kKey:
      return read_key(in);
    case State::kCount:
      return read_count(in);
    case State::kString:
      return read_value_string(in);
    case State::kScored:
      return read_scored(in);
    case State::kEarliest:
      return read_earliest(in);
    case State::kTimed:
      return read_timed(in);
    case State::kTriple:
      return read_triple(in);
    case State::kOwn:
      return read_own(in);
    case State::kModuleKey:
      return read_module_head(in, true);
    case State::kModuleField:
      return read_module_field(in);
    case State::kChecksum:
      return read_checksum(in);
    case State::kDone:
    case State::kFailed:
      break;
  }
  return fail("the stream is over");
}

// Each of these reads one unit. What it read counts only if the input had all of it, so state changes come last and
// under that condition.

Status Reader::read_header(Input& in) {
  const std::string_view header = in.take(9);
  if (in.short_of_bytes()) return {};
  if (header.starts_with("VCS")) {
    return fail(
        "the file has the stream compression of Valkey 9.2, which this version does not support. "
        "Set `rdbcompression yes` at that server, and save again");
  }
  const bool valkey = header.starts_with("VALKEY");
  if (!valkey && !header.starts_with("REDIS")) return fail("not an RDB: no \"REDIS\" at its start");
  int version = 0;
  for (const char digit : header.substr(valkey ? 6 : 5)) {
    if (digit < '0' || digit > '9') return fail("not an RDB: its version is not a number");
    version = version * 10 + (digit - '0');
  }
  if (version < (valkey ? kValkeyFormatVersion : 1)) return fail(fmt::format("there is no RDB version {}", header));
  version_ = valkey ? kValkeyFormatVersion : std::min(version, kNewestReadVersion);
  if (version_ != version) later_version_ = header;
  state_ = State::kOpcode;
  return {};
}

Status Reader::read_opcode(Input& in) {
  const uint8_t byte = in.u8();
  if (in.short_of_bytes()) return {};
  if (byte == static_cast<uint8_t>(ValueType::kString) && !record_.idle_seconds && !record_.frequency) {
    Input rest = in;
    const auto key = rest.plain_string();
    if (const auto value = key ? rest.plain_string() : std::nullopt) {
      in = rest;
      return sink_.string_record(*key, *value, std::exchange(record_.expiry, std::nullopt));
    }
  }
  const Opcode least = version_ == kValkeyFormatVersion ? Opcode::kSlotImport : Opcode::kSlotInfo;
  return byte >= static_cast<uint8_t>(least) ? read_special(in, static_cast<Opcode>(byte)) : start_value(byte);
}

Status Reader::read_slot_import(Input& in) {
  std::string text = in.string();
  const uint64_t ranges = in.length();
  if (in.whole() && ranges > kSlotCount) return fail("an import of more ranges than there are slots");
  for (uint64_t i = 0; i < 2 * ranges && in.whole(); ++i) text += fmt::format(" {}", in.length());
  return in.whole() ? sink_.aux(kSlotImportField, text) : Status{};
}

Status Reader::read_special(Input& in, Opcode opcode) {
  switch (opcode) {
    case Opcode::kExpireMillis: {
      const UnixMillis when{Millis(static_cast<int64_t>(in.little_endian(8)))};
      if (in.whole()) record_.expiry = when;
      return {};
    }
    case Opcode::kExpireSeconds: {
      const UnixMillis when{Millis(int64_t{static_cast<int32_t>(in.little_endian(4))} * 1000)};
      if (in.whole()) record_.expiry = when;
      return {};
    }
    case Opcode::kFrequency: {
      const uint8_t frequency = in.u8();
      if (in.whole()) record_.frequency = frequency;
      return {};
    }
    case Opcode::kIdle: {
      const uint64_t seconds = in.length();
      if (in.whole()) record_.idle_seconds = seconds;
      return {};
    }
    case Opcode::kSelectDb: {
      const uint64_t database = in.length();
      return in.whole() ? sink_.select(database) : Status{};
    }
    case Opcode::kResizeDb:
      in.length();
      in.length();
      return {};
    case Opcode::kSlotInfo:
      in.length();
      in.length();
      in.length();
      return {};
    case Opcode::kSlotImport:
      return read_slot_import(in);
    case Opcode::kAux: {
      const std::string name = in.string();
      const std::string value = in.string();
      return in.whole() ? sink_.aux(name, value) : Status{};
    }
    case Opcode::kFunction2: {
      const std::string code = in.string();
      return in.whole() ? sink_.function(code) : Status{};
    }
    case Opcode::kFunctionPreGa:
      return fail("functions of a pre-release of Redis 7 are not supported");
    case Opcode::kModuleAux:
      return read_module_head(in, false);
    case Opcode::kEof:
      // Versions before 5 have no checksum.
      state_ = version_ >= 5 ? State::kChecksum : State::kDone;
      return {};
  }
  return fail(fmt::format("unknown opcode {}", static_cast<int>(opcode)));
}

Status Reader::start_value(uint8_t type) {
  if (type == static_cast<uint8_t>(ValueType::kModule)) {
    state_ = State::kModuleKey;
    return {};
  }
  type_ = type_info(type, version_);
  if (!type_ && !later_version_.empty()) {
    return fail(fmt::format("{} has a record of type {}, which this version does not know", later_version_, type));
  }
  if (!type_) return fail(fmt::format("unknown value type {}", type));
  if (type_->shape == Shape::kUnsupported) {
    return fail(fmt::format("type {} ({}) is not supported by this version", type, type_->name));
  }
  state_ = State::kKey;
  return {};
}

Status Reader::read_key(Input& in) {
  std::string key = in.string();
  if (!in.whole()) return {};
  record_.key = std::move(key);
  if (type_->shape == Shape::kOwn) {
    own_reader_ = type_->make_reader(static_cast<ValueType>(type_->type));
    state_ = State::kOwn;
    return {};
  }
  parts_ = {};
  part_bytes_ = 0;
  strings_left_ = 1;
  if (type_->shape == Shape::kTimedPairs || type_->shape == Shape::kTimedString) {
    state_ = State::kEarliest;
    return {};
  }
  state_ = type_->shape == Shape::kOneString ? State::kString : State::kCount;
  return {};
}

Status Reader::read_count(Input& in) {
  const uint64_t count = in.length();
  if (!in.whole()) return {};
  if (count > UINT64_MAX / 2) return fail(fmt::format("a count of {} cannot be right", count));
  strings_left_ = type_->shape == Shape::kPairs ? 2 * count : count;
  const bool is_scored = type_->shape == Shape::kScored || type_->shape == Shape::kTextScored;
  state_ = is_scored                            ? State::kScored
           : type_->shape == Shape::kTimedPairs ? State::kTimed
           : type_->shape == Shape::kTriples    ? State::kTriple
                                                : State::kString;
  // The count is not trusted: the bytes that have arrived bound it.
  const size_t most_strings = (buffer_.size() - taken_) / 4;
  if (has_whole_value_) elements_ = std::min<uint64_t>(count, most_strings);
  const size_t expected = in_parts_ ? 0 : std::min<uint64_t>(strings_left_, most_strings);
  if (type_->shape == Shape::kPairs) {
    parts_.timed.reserve(expected / 2);
  } else if (state_ == State::kString) {
    parts_.strings.reserve(expected);
  } else if (is_scored) {
    parts_.scored.reserve(expected);
  }
  return count == 0 ? finish_value() : Status{};
}

Status Reader::read_value_string(Input& in) {
  const uint64_t container = type_->shape == Shape::kNodes ? in.length() : 0;
  std::string string = in.last_string();
  if (!in.whole()) return {};
  if (type_->shape == Shape::kNodes) {
    if (container != uint64_t(Container::kPlain) && container != uint64_t(Container::kPacked)) {
      return fail(fmt::format("a list node of unknown kind {}", container));
    }
    parts_.containers.push_back(static_cast<Container>(container));
  }
  const size_t bytes = sizeof(std::string) + string.size();
  if (type_->shape != Shape::kPairs) {
    parts_.strings.push_back(std::move(string));
  } else if (strings_left_ % 2 == 0) {
    parts_.timed.emplace_back(std::move(string));
  } else {
    parts_.timed.back().value = std::move(string);
  }
  return end_element(bytes);
}

Status Reader::read_scored(Input& in) {
  std::string member = in.string();
  const double score = in.score(type_->shape == Shape::kScored);
  if (!in.whole()) return {};
  parts_.scored.emplace_back(std::move(member), score);
  return end_element(sizeof(ScoredList::value_type) + parts_.scored.back().first.size());
}

// The earliest expiry of a hash. With no expiry at all, redis-server may write what no expiry can be.
Status Reader::read_earliest(Input& in) {
  const uint64_t earliest = in.little_endian(8);
  if (in.short_of_bytes()) return {};
  if (earliest > uint64_t{store::kMaxFieldExpiry} + 1) return fail("a hash with an expiry that cannot be right");
  earliest_ = static_cast<int64_t>(earliest);
  state_ = type_->shape == Shape::kTimedString ? State::kString : State::kCount;
  return {};
}

Status Reader::read_timed(Input& in) {
  const uint64_t distance = in.length();
  TimedField field{.field = in.string(), .value = in.last_string()};
  if (!in.whole()) return {};
  if (distance != 0) {
    constexpr auto kMax = static_cast<uint64_t>(store::kMaxFieldExpiry);
    if (distance > kMax || static_cast<uint64_t>(earliest_) + (distance - 1) > kMax) {
      return fail("a hash with an expiry that cannot be right");
    }
    field.expiry = earliest_ + static_cast<int64_t>(distance - 1);
  }
  const TimedField& kept = parts_.timed.emplace_back(std::move(field));
  return end_element(sizeof kept + kept.field.size() + kept.value.size());
}

Status Reader::read_triple(Input& in) {
  TimedField field{.field = in.string(), .value = in.string()};
  const auto expiry = static_cast<int64_t>(in.little_endian(8));
  if (!in.whole()) return {};
  if (expiry < -1) return fail("a hash with an expiry that cannot be right");
  if (expiry != -1) field.expiry = std::clamp<int64_t>(expiry, 1, store::kMaxGivenFieldExpiry);
  const TimedField& kept = parts_.timed.emplace_back(std::move(field));
  return end_element(sizeof kept + kept.field.size() + kept.value.size());
}

Status Reader::read_own(Input& in) {
  if (Status status = own_reader_->read(in); !status || !in.whole()) return status;
  if (!own_reader_->done()) return is_part_full(own_reader_->bytes()) ? deliver_part(own_reader_->take()) : Status{};
  state_ = State::kOpcode;
  record_.value = std::exchange(own_reader_, nullptr)->take();
  return deliver();
}

Status Reader::end_element(size_t bytes) {
  if (--strings_left_ == 0) return finish_value();
  part_bytes_ += bytes;
  const bool lacks_value = type_->shape == Shape::kPairs && strings_left_ % 2 != 0;
  if (lacks_value || !is_part_full(part_bytes_)) return {};
  Result<Value> value = type_->codec->decode(*type_, parts_);
  parts_ = {};
  part_bytes_ = 0;
  return value ? deliver_part(std::move(*value)) : std::unexpected(value.error());
}

Status Reader::finish_value() {
  state_ = State::kOpcode;
  Result<Value> value = type_->codec->decode(*type_, parts_);
  parts_ = {};
  if (!value) return std::unexpected(value.error());
  record_.value = std::move(*value);
  return deliver();
}

Status Reader::deliver() {
  Record record = std::exchange(record_, Record{});
  if (record.first && record.image() != nullptr && record.image()->empty()) {
    ++empty_keys_;
    return {};
  }
  return sink_.record(std::move(record));
}

Status Reader::read_checksum(Input& in) {
  const uint64_t stored = in.little_endian(8);
  if (in.short_of_bytes()) return {};
  if (const uint64_t computed = crc_of_taken(); stored != 0 && stored != computed) {
    return fail(fmt::format("wrong checksum: {:016x} stored, {:016x} computed", stored, computed));
  }
  state_ = State::kDone;
  return {};
}

Status Reader::end_of_input() const {
  if (state_ == State::kDone) return {};
  if (state_ == State::kFailed) return fail("rdb: an earlier error ended this stream");
  return fail(fmt::format("rdb: offset {}: the stream ends early", offset_ + (buffer_.size() - taken_)));
}

}  // namespace guccho::rdb
