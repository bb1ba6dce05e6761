// Turns the keys of an RDB stream into commands for a target. No command is much longer than one element.
#pragma once

#include "operator/transfer/keys/elements.h"
#include "operator/transfer/keys/key_sink.h"
#include "operator/transfer/store/spool.h"
#include "operator/transfer/target/feed.h"

namespace guccho::transfer {

class KeyWriter final : public KeySink, private ElementSink {
 public:
  enum class Keys : bool { kAbsent, kMayExist };
  KeyWriter(Feed& feed, const SlotSet& slots, Keys keys) : KeySink(slots), feed_(feed), keys_(keys) {}

  Status function(std::string_view code) override;
  // Gives the feed the strings that still wait here.
  void flush();

 private:
  Status take(Slot slot, rdb::Record&& record) override;
  Status take_string(Slot slot, std::string_view key, std::string_view value,
                     std::optional<UnixMillis> expiry) override;
  void element(Arguments words, int64_t expiry) override;
  void begin(Slot slot, std::string_view command, std::string_view key);
  void take_string_part(const rdb::StringPart& part, bool is_first);
  Status take_stream(rdb::Record&& record);
  Status write_big_stream();

  Feed& feed_;
  const Keys keys_;
  // The command that takes further elements, or further strings of its slot.
  Request open_;
  Slot slot_;
  Database db_;
  std::string_view command_;
  std::string key_;
  uint64_t string_offset_ = 0;
  // A big stream's groups come last in RDB. But RESTORE must make them first, so its entries wait in a file.
  store::StreamImage stream_;
  Spool blocks_;
};

}  // namespace guccho::transfer
