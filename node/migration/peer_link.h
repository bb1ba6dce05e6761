// A pipeline of batches to another node of this cluster, for a thread that may wait. No call but open() waits beyond
// the time that it is given, so a stalled peer holds up no client of this node.
#pragma once

#include <deque>
#include <optional>
#include <string>
#include <vector>

#include "node/base/result.h"
#include "node/base/types.h"
#include "node/migration/requests.h"
#include "node/net/client.h"

namespace guccho::migration {

class Host;

class PeerLink {
 public:
  // A peer that neither reads nor answers for so long is lost.
  static constexpr Millis kSilence{10'000};

  PeerLink(const NodeId& peer, const Wakeup& stop) : peer_(peer), client_({.node_stops = &stop}) {}

  // Connects, and asks for the login and the peer's ID. wait() fails unless both are as they should be.
  Status open(const Host& node, Millis patience);
  // An empty one, with the memory of one that was answered.
  Requests spare();
  // Writes of keys. wait() fails at the first one that the peer refuses, and names the key.
  void send(Requests&& writes);
  // Its reply is kept for answer().
  void ask(const std::vector<std::string>& request);
  // Until at most so many bytes of requests are unanswered. False: the time was over before that.
  Result<bool> wait(Instant until, size_t unanswered = 0);
  // To the last question: "+text" for a status or a string, "-text" or ":number".
  const std::string& answer() const { return answer_; }
  // Asks, and waits for the answer.
  Result<std::string> call(const std::vector<std::string>& request);

 private:
  enum class Kind : uint8_t { kWrites, kQuestion, kLogin, kName };
  struct Batch {
    Requests requests;
    Kind kind = Kind::kWrites;
    size_t answered = 0;
  };

  void push(Requests&& requests, Kind kind);
  Status exchange(Instant until);
  Status take_replies();
  Status take_reply(const Batch& batch, std::string_view reply);

  const NodeId peer_;
  net::Client client_;
  std::deque<Batch> batches_;  // unanswered
  size_t bytes_ = 0;           // of these
  // So much of them has been written.
  size_t written_batches_ = 0;
  size_t written_bytes_ = 0;
  std::vector<Requests> spare_;
  Instant last_progress_;
  std::string answer_;
  Status status_;  // the first failure
};

// An error reply without its mark, and without a code that says nothing.
std::string plain_error(std::string_view reply);

}  // namespace guccho::migration
