// The end of a connection, after its client has closed the socket, or the sending half of it. A node that stops treats
// all its connections so.
//
// Every complete command that arrived still runs. Replies leave while the socket takes them, and are discarded after
// that. The connection ends when nothing is left to do. As in redis-server, it ends early at a command that waits for
// other clients (BLPOP, WAIT, CLIENT PAUSE), and the commands behind that one do not run.

#include <algorithm>
#include <utility>
#include <vector>

#include "node/runtime/worker/connection/connection.h"
#include "node/runtime/worker/connection/connection_table.h"

namespace guccho::runtime {
namespace {

// How long the commands of a closed connection wait for the end of a pause that the node itself began.
constexpr Millis kLongestPause{30'000};

}  // namespace

void Connection::end_input() {
  socket.end_input();
  requests.process();
  stop_waiting();
}

void Connection::stop_reading() {
  if (closing_ || requests.processing() || socket.input_ended()) return;
  if (reads()) requests.read_input();
  end_input();
}

void Connection::abandon() {
  if (closing_) return;
  close_after_reply = true;
  socket.end_output();
  if (requests.processing()) return;
  stop_waiting();
  uses_.connections.schedule(*this);
}

bool Connection::owes_replies() const {
  return !closing_ &&
         (has_outstanding() || !replies.ready().empty() || hold_ == Hold::kExclusive || hold_ == Hold::kPartition);
}

void Connection::stop_waiting() {
  if (closing_) return;
  const auto give_up = [this] {
    close_after_reply = true;
    if (!owes_replies()) close_soon();
  };
  if (hold_ == Hold::kPaused) {
    // A router that hangs up has told its client that the outcome is unknown, and may send later writes elsewhere.
    const bool given_up = of_router || paused_command_blocks || home_.node().pauses.is_by_command(home_.now());
    if (given_up || home_.now() - last_interaction > kLongestPause) give_up();
  } else if (hold_ == Hold::kDeferred) {
    if (last_command->waits_for_copies()) give_up();
  } else if (hold_ == Hold::kDrain && last_command != nullptr) {
    uses_.handler.end_wait(*this);
  }
}

}  // namespace guccho::runtime
