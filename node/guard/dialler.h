// Decides how this node opens a bus link: in plain text, or with which of its keys.
//
// Redis and 0.5.0 take a TLS hello for a broken message. So a link to a node that has given no proof begins in plain
// text, and is opened again with a key if the answer shows that the node can take one. TLS offers one key for each
// connection, so the keys are tried in turn.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>

#include "node/base/time.h"

namespace guccho::guard {

struct Address {
  std::string ip;
  uint16_t bus_port = 0;
  friend auto operator<=>(const Address&, const Address&) = default;
};

class Dialler {
 public:
  // After all keys have failed, a link that works in plain text is left alone for this long.
  static constexpr Millis kMemory{60'000};

  // An administrator has ordered a MEET with the node at this address.
  void note_order(const Address& address, Instant until);
  bool is_ordered(const Address& address, Instant now) const;
  void end_order(const Address& address);

  // Returns the number of the key to offer, or nullopt for plain text. An ordered link begins in plain text even if
  // the member `has_proved`, since that member may have gone back to 0.5.0.
  std::optional<size_t> choose_key(const Address& address, bool has_proved, Instant now) const;
  // The next link to this address offers a key.
  void want_proof(const Address& address, Instant now);
  // Whether all keys have failed within kMemory.
  bool has_given_up(const Address& address, Instant now) const;
  // Returns true if there is another key to try.
  bool note_refused_key(const Address& address, size_t keys, Instant now);
  void note_proof(const Address& address);

  void forget_old(Instant now);

 private:
  struct Attempts {
    bool wants_proof = false;
    size_t next_key = 0;
    std::optional<Instant> given_up_at;
    Instant changed_at;
  };

  std::map<Address, Attempts> attempts_;
  std::map<Address, Instant> orders_;  // with their ends
};

}  // namespace guccho::guard
