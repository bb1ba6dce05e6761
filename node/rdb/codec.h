// What the reader and the writer of RDB ask of a value type.
#pragma once

#include <memory>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "node/rdb/format.h"
#include "node/rdb/input.h"
#include "node/rdb/record.h"
#include "node/rdb/writer.h"
#include "node/store/snapshot.h"

namespace guccho::rdb {

// The reader has checked that the store can hold the expiry.
struct TimedField {
  std::string field;
  std::string value;
  int64_t expiry = 0;  // milliseconds since 1970; 0: none
};
using TimedFieldList = std::vector<TimedField>;
// The reader has checked that no score is NaN.
using ScoredList = std::vector<std::pair<std::string, double>>;

// What the reader has read of a value. The Shape of the value's form says which fields it fills.
struct ValueParts {
  std::vector<std::string> strings;
  std::vector<Container> containers;  // of the strings, where each has one
  ScoredList scored;
  TimedFieldList timed;
  uint64_t whole_size = 0;  // of a long string that comes in parts
};

// Reads a value of Shape::kOwn.
class ValueReader {
 public:
  virtual ~ValueReader() = default;
  // Reads one unit. If the input ends early, the next call gets the same bytes again.
  virtual Status read(Input& in) = 0;
  virtual bool done() const = 0;
  // About the memory of all that was read and not taken.
  virtual size_t bytes() const = 0;
  // Before done(), this is a part, and the next value continues it.
  virtual Value take() = 0;
};

class Codec {
 public:
  virtual ~Codec() = default;

  // The RDB types that it reads.
  virtual std::span<const TypeInfo> forms() const = 0;
  // Checks untrusted input, and may take from `parts`. An error says what is damaged.
  virtual Result<Value> decode(const TypeInfo& form, ValueParts& parts) const = 0;

  // Appends RDB type, key and value.
  virtual void save(std::string& out, const store::Entry& entry, const WriteOptions& options) const = 0;
  // The same for a value that is walked: all that precedes the items, then the items. The caller adds the form's tail.
  virtual ValueForm save_head(std::string& out, const store::Entry& entry, const WriteOptions& options) const = 0;
  virtual void save_items(std::string& out, const ValueForm& form, store::WalkedItems items,
                          const WriteOptions& options) const = 0;
};

// Defined in node/types/registry.cc.
const Codec& codec_of(store::Type type);
std::vector<const Codec*> all_codecs();

}  // namespace guccho::rdb
