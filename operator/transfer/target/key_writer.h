// Turns the keys of an RDB stream into commands for a target.
#pragma once

#include "node/types/rebuilder.h"
#include "operator/transfer/keys/key_sink.h"
#include "operator/transfer/store/spool.h"
#include "operator/transfer/target/feed.h"

namespace guccho::transfer {

class KeyWriter final : public KeySink, private types::RequestSink, private types::Spill {
 public:
  using Keys = types::Rebuilder::Keys;
  KeyWriter(Feed& feed, const SlotSet& slots, Keys keys) : KeySink(slots), feed_(feed), rebuilder_(*this, keys) {}

  Status function(std::string_view code) override;
  // Gives the feed the strings that still wait here.
  void flush() { rebuilder_.flush(); }

 private:
  Status take_indexes(std::string_view catalog) override;
  Status take(Slot slot, rdb::Record&& record) override;
  Status take_string(Slot slot, std::string_view key, std::string_view value,
                     std::optional<UnixMillis> expiry) override;
  void add_request(Arguments request) override { feed_.add(slot_, db_, request); }
  void add_request(const resp::RequestBuilder& request) override { feed_.add(slot_, db_, request); }
  Status append(std::string_view bytes) override { return spool_.append(bytes); }
  Result<std::string> read(uint64_t offset, size_t size) override;
  void go_to(Slot slot);

  Feed& feed_;
  types::Rebuilder rebuilder_;
  Slot slot_;
  Database db_;
  Spool spool_;
};

}  // namespace guccho::transfer
