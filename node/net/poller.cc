// The calls of epoll.
#include "node/net/poller.h"

#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstring>
#include <stdexcept>
#include <string>

namespace guccho::net {
namespace {

// These calls fail only when the process is out of descriptors or memory, or the program is wrong: there is no way on.
void must(int result, const char* what) {
  if (result < 0) throw std::runtime_error(std::string(what) + ": " + std::strerror(errno));
}

}  // namespace

Poller::Poller(size_t events) : fd_(epoll_create1(EPOLL_CLOEXEC)), count_(std::min(events, kMostEvents)) {
  must(fd_, "epoll_create1");
}
Poller::~Poller() {
  close(fd_);
}

void Poller::add(int fd, uint32_t events, EventHandler& handler) {
  epoll_event e{.events = events, .data = {.ptr = &handler}};
  must(epoll_ctl(fd_, EPOLL_CTL_ADD, fd, &e), "epoll_ctl add");
}

void Poller::modify(int fd, uint32_t events, EventHandler& handler) {
  epoll_event e{.events = events, .data = {.ptr = &handler}};
  must(epoll_ctl(fd_, EPOLL_CTL_MOD, fd, &e), "epoll_ctl modify");
}

void Poller::remove(int fd) {
  epoll_ctl(fd_, EPOLL_CTL_DEL, fd, nullptr);
}

int Poller::sleep(Millis timeout, std::span<epoll_event> events) {
  const int n = epoll_wait(fd_, events.data(), static_cast<int>(events.size()), static_cast<int>(timeout.count()));
  return n < 0 ? 0 : n;
}

void Poller::deliver(int count) {
  for (int i = 0; i < count; ++i) static_cast<EventHandler*>(events_[i].data.ptr)->on_events(events_[i].events);
}

}  // namespace guccho::net
