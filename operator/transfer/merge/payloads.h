// The selected keys as payloads for RESTORE. They wait in temporary files, so all are checked before one is written.
#pragma once

#include "operator/transfer/keys/key_sink.h"
#include "operator/transfer/keys/selection.h"
#include "operator/transfer/store/spool.h"

namespace guccho::transfer {

struct Payload {
  // Its bytes are its entry in the index.
  struct Facts {
    uint64_t number = 0;  // among all payloads
    uint64_t db = 0;
    int64_t expiry = 0;  // milliseconds since 1970; 0: none
    uint64_t offset = 0;
    uint64_t bytes = 0;
    uint64_t memory = 0;  // of the key in a node
    uint64_t key_bytes = 0;
    uint64_t checksum = 0;  // its last eight bytes
  };
  Facts facts;
  std::string key;

  Database db() const { return Database(static_cast<uint16_t>(facts.db)); }
};

class Payloads {
 public:
  Payloads(const Selection& selection, bool skips_modules);

  const Selection& selection() const { return selection_; }
  // Before the first sink. The files must be those of a backup.
  void shift_expiries(Millis shift) { shift_ = shift; }
  // Before the first sink. `take` gets the auxiliary fields of the files.
  void pass_fields(std::function<void(std::string_view name, std::string_view value)> take) {
    take_field_ = std::move(take);
  }
  // Before the first sink.
  void leave_out(std::function<bool(const Payload&)> is_unwanted) { is_unwanted_ = std::move(is_unwanted); }
  // A sink that adds the selected keys of these slots. One sink at a time.
  std::unique_ptr<KeySink> sink(const SlotSet& slots);
  // After the last sink. Fails for a pattern or a database without a key in `source`.
  Status finish(std::string_view source);
  // The same for a selection that need not match.
  Status finish();

  uint64_t count() const { return count_; }
  uint64_t expired() const { return expired_; }
  const SkippedModules& skipped() const { return skipped_; }
  // It has only the features and the rule of the selected values.
  const Need& need() const { return need_; }
  // A batch has up to a thousand keys, and ends after a few megabytes.
  Status for_each_batch(const std::function<Status(const std::vector<Payload>&)>& take) const;
  Status read(const Payload& payload, const TakeBytes& take) const;

 private:
  class Sink;
  struct Buffered {
    Spool file;
    std::string buffer;

    uint64_t size() const { return file.size() + buffer.size(); }
  };

  void append(Buffered& to, std::string_view bytes);
  void flush(Buffered& to);
  void add(const Payload& payload);

  const Selection selection_;
  Selection unmatched_;
  const UnixMillis now_;
  const bool skips_modules_;
  Millis shift_{0};
  std::function<void(std::string_view, std::string_view)> take_field_;
  std::function<bool(const Payload&)> is_unwanted_;
  SkippedModules skipped_;
  Need need_;
  Status status_;  // the first error of the files
  Buffered index_;
  Buffered values_;
  uint64_t count_ = 0;
  uint64_t expired_ = 0;
};

}  // namespace guccho::transfer
