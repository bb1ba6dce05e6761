// Turns keys into the commands that make them at another server, for slot moves, restores and imports. The target
// passes the commands on to its replicas and its AOF, so they are commands of Redis 7.0, but for the expiries of hash
// fields and for JSON. No command for a big value is much longer than one element.
#pragma once

#include <memory>
#include <optional>
#include <span>
#include <string>

#include "node/rdb/record.h"
#include "node/resp/request_builder.h"
#include "node/store/snapshot.h"

namespace guccho::types {

class RequestSink {
 public:
  virtual ~RequestSink() = default;
  virtual void add_request(std::span<const std::string_view> request) = 0;
  virtual void add_request(const resp::RequestBuilder& request) = 0;
};

// Keeps bytes outside of memory until the last part of a value has come. It is empty at each value's first part.
class Spill {
 public:
  virtual ~Spill() = default;
  virtual Status append(std::string_view bytes) = 0;
  virtual Result<std::string> read(uint64_t offset, size_t size) = 0;
};

class Rebuilder;

// One type's commands for one key. The value comes either from a walk through a keyspace, or as records of RDB.
class Recipe : public rdb::ElementSink {
 public:
  // `command` takes the key and any number of elements.
  Recipe(Rebuilder& out, std::string_view command) : out_(out), command_(command) {}

  virtual void begin_walk(const store::Entry& /*entry*/) {}
  // Gives element() the elements of an item that the type's walk has delivered.
  virtual void add_item(const void* item) = 0;
  // The record has an image, and this function may take its content.
  virtual Status add_record(rdb::Record& record, Spill& spill);
  // Runs after the last element was sent, and before the key gets its expiry.
  virtual void finish() {}

  void element(std::span<const std::string_view> words, int64_t expiry) override;

 protected:
  Rebuilder& out_;

 private:
  const std::string_view command_;
};

class Rebuilder final : public store::SnapshotSink {
 public:
  enum class Keys : uint8_t {
    kAbsent,  // the target has none of them
    kMayExist,
    kMayRepeat,  // they may exist, and a key may come again with a later value
  };
  Rebuilder(RequestSink& sink, Keys keys) : sink_(sink), keys_(keys) {}

  // Short strings share one request. So call flush() before a key of another slot or database, and at the end.
  void add_string(std::string_view key, std::string_view value, std::optional<UnixMillis> expiry);
  // For a value that is too small for a walk.
  void add_entry(const store::Entry& entry);
  // Sends the value as a DUMP payload, by RESTORE or its like.
  void add_payload(std::string_view command, const store::Entry& entry);
  Status add_record(rdb::Record&& record, Spill& spill);
  void flush();

  // ---- a walk through one big value at a time ----
  void entry(Slot /*slot*/, const store::Entry& /*entry*/) override {}
  void begin_value(uint64_t id, const store::Entry& entry) override;
  void elements(uint64_t id, store::Type type, store::WalkedItems items) override;
  void end_value(uint64_t /*id*/) override { end_key(walked_expiry_); }

  // ---- for types ----
  Recipe& begin_key(std::string_view key, store::Type type);
  void end_key(std::optional<UnixMillis> expiry);
  std::string_view key() const { return key_; }
  // The request precedes the elements that are not flushed yet.
  void send(std::initializer_list<std::string_view> request) { sink_.add_request(request); }
  // Adds to the request `command key ...`. Returns whether the request became full and was sent.
  bool add_element(std::string_view command, std::span<const std::string_view> words);

 private:
  bool flush_if_full();

  RequestSink& sink_;
  const Keys keys_;
  resp::RequestBuilder open_;  // takes further elements, or further strings
  std::string key_;
  std::unique_ptr<Recipe> recipe_;
  std::optional<UnixMillis> walked_expiry_;
};

}  // namespace guccho::types
