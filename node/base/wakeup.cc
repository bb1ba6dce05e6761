// An eventfd.
#include "node/base/wakeup.h"

#include <poll.h>
#include <sys/eventfd.h>

#include <cerrno>
#include <system_error>

namespace guccho {

Wakeup::Wakeup() : event_(eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC)) {
  if (!event_) throw std::system_error(errno, std::generic_category(), "eventfd");
}

void Wakeup::notify() {
  const uint64_t one = 1;
  // A full counter (EAGAIN) means that a wake-up is pending anyway.
  (void)!write(fd(), &one, sizeof one);
}

void Wakeup::wait(Micros timeout) {
  pollfd event{.fd = fd(), .events = POLLIN, .revents = 0};
  const timespec time{.tv_sec = timeout.count() / 1'000'000, .tv_nsec = timeout.count() % 1'000'000 * 1000};
  if (ppoll(&event, 1, &time, nullptr) > 0) on_events(POLLIN);
}

void Wakeup::on_events(uint32_t) {
  uint64_t count = 0;
  (void)!read(fd(), &count, sizeof count);
}

}  // namespace guccho
