// How one thread wakes the loop of another.
#pragma once

#include <cstdint>

#include "node/base/descriptor.h"
#include "node/base/time.h"

namespace guccho {

// Something that waits for events of a file descriptor. Must outlive its registration.
class EventHandler {
 public:
  virtual ~EventHandler() = default;
  // `events` is a set of EPOLLIN, EPOLLOUT, EPOLLHUP, EPOLLERR. May destroy the handler itself, never another one:
  // events of one wait() are delivered without looking whether their handlers still live (see Clients::reap).
  virtual void on_events(uint32_t events) = 0;
  // Whether its events are also taken by Poller::wait_for_clients().
  virtual bool serves_clients() const { return false; }
};

class Wakeup : public EventHandler {
 public:
  Wakeup();
  int fd() const { return event_.get(); }
  void notify();
  // For a thread without a poller: sleeps until notify() or the timeout, and empties the event.
  void wait(Micros timeout);
  void on_events(uint32_t events) override;  // empties the event

 private:
  Descriptor event_;
};

}  // namespace guccho
