// Reading keys by DUMP. A payload is taken apart as it arrives, so a big key takes little memory.
#pragma once

#include <functional>

#include "operator/transfer/client/connection.h"
#include "operator/transfer/keys/key_sink.h"

namespace guccho::transfer {

// Of the selected database. The sink gets the key under `name`, or nothing if the key is absent.
Status dump_key(Connection& server, std::string_view key, std::string_view name, KeySink& sink);

// The same for many keys in one pipeline. Returns those that are absent.
Result<std::vector<std::string_view>> dump_keys(Connection& server, std::span<const std::string_view> keys,
                                                KeySink& sink);

// Gives a sink the value of a DUMP payload, which may come in pieces.
class DumpInput {
 public:
  // A negative `expiry` means none. Errors begin with `source`. `record` gets the key as the record of an RDB.
  DumpInput(std::string source, std::string_view key, int64_t expiry, uint64_t size, KeySink& sink,
            std::function<Status(std::string_view)> record = nullptr)
      : input_(std::move(source), sink), key_(key), expiry_(expiry), size_(size), record_(std::move(record)) {}

  // Bytes beyond the payload's size are ignored.
  Status feed(std::string_view bytes);

 private:
  Status take(std::string_view bytes);

  RdbInput input_;
  const std::string key_;
  const int64_t expiry_;
  const uint64_t size_;
  const std::function<Status(std::string_view)> record_;
  uint64_t at_ = 0;
};

// Turns a scan into the records of an RDB stream. The stream has no end mark.
class ScanRecorder {
 public:
  explicit ScanRecorder(std::function<Status(std::string_view)> take) : take_(std::move(take)) {}

  // After the scan: the bytes that belong before the records.
  std::string header() const;

  void note_type(char type);
  Status append(std::string_view bytes);
  Status flush();

 private:
  const std::function<Status(std::string_view)> take_;
  std::string buffer_;
  bool is_valkey_ = false;
};

// Returns nullopt for another server.
Result<std::optional<int64_t>> count_guccho_indexes(Connection& server);

// All keys of one server by SCAN, its function libraries and its index definitions. A key may come twice. `advanced`
// gets each batch's size. A sink with a filter gets no library.
Status scan_keys(Connection& server, KeySink& sink, const std::function<void(size_t)>& advanced,
                 ScanRecorder* recorder = nullptr);

// By INFO, in all databases.
Result<uint64_t> count_keys(Connection& server);

}  // namespace guccho::transfer
