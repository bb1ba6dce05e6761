// A listening socket in an event loop. While the process cannot take connections (no free descriptor, no memory) they
// wait in the kernel and the socket rests, since it would wake its loop without end.
#pragma once

#include "node/base/descriptor.h"
#include "node/net/poller.h"
#include "node/net/sockets.h"

namespace guccho::net {

class Acceptor : public EventHandler {
 public:
  // Takes the listening descriptor. `per_turn`: how many connections one turn of the loop accepts at most.
  Acceptor(int fd, int per_turn);
  ~Acceptor() override;
  // While the thread of `poller` sleeps, the kernel wakes it for a new connection, and not that of the acceptor's own
  // loop. `handler` must then call on_events().
  struct Deputy {
    Poller* poller = nullptr;
    EventHandler* handler = nullptr;
  };
  void start(Poller& poller) { start(poller, Deputy()); }
  void start(Poller& poller, Deputy deputy);
  void on_events(uint32_t events) final;
  int listening_socket() const { return socket_.get(); }

 private:
  // Takes peer.fd.
  virtual void accepted(const Accepted& peer) = 0;
  // No connection waits any more.
  virtual void drained() {}
  void watch();
  void stop_watching();
  void rest();

  Descriptor socket_;
  Descriptor timer_;  // ends a rest
  const int per_turn_;
  Poller* poller_ = nullptr;
  Deputy deputy_;
  bool resting_ = false;
  bool reported_ = false;  // the log has told of the shortage
};

}  // namespace guccho::net
