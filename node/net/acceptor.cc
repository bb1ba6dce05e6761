// Accepting, and resting.
#include "node/net/acceptor.h"

#include <sys/timerfd.h>

#include <cerrno>
#include <cstring>
#include <utility>

#include "node/base/log.h"

namespace guccho::net {
namespace {

constexpr itimerspec kRest{.it_value = {.tv_nsec = 50'000'000}};

}  // namespace

Acceptor::Acceptor(int fd, int per_turn)
    : socket_(fd), timer_(timerfd_create(CLOCK_MONOTONIC, TFD_NONBLOCK | TFD_CLOEXEC)), per_turn_(per_turn) {}

Acceptor::~Acceptor() {
  if (poller_ == nullptr) return;
  stop_watching();
  poller_->remove(timer_.get());
}

void Acceptor::start(Poller& poller, Deputy deputy) {
  if (poller_ != nullptr) return;  // a change of the settings has opened this port while the node started
  poller_ = &poller;
  deputy_ = deputy;
  watch();
  if (timer_) poller.add(timer_.get(), EPOLLIN, *this);
}

// The kernel tries the exclusive watchers in their order, until it has woken one.
void Acceptor::watch() {
  if (deputy_.poller != nullptr) deputy_.poller->add(socket_.get(), EPOLLIN | EPOLLEXCLUSIVE, *deputy_.handler);
  poller_->add(socket_.get(), EPOLLIN | EPOLLEXCLUSIVE, *this);
}

void Acceptor::stop_watching() {
  if (deputy_.poller != nullptr) deputy_.poller->remove(socket_.get());
  poller_->remove(socket_.get());
}

void Acceptor::on_events(uint32_t) {
  if (resting_) {
    uint64_t expirations = 0;
    if (read(timer_.get(), &expirations, sizeof expirations) < 0) return;
    resting_ = false;
    watch();
  }
  for (int i = 0; i < per_turn_; ++i) {
    const Accepted peer = accept_one(socket_.get());
    if (peer.fd >= 0) {
      accepted(peer);
    } else if (errno == EAGAIN) {
      reported_ = false;
      return drained();
    } else if (errno != EINTR && errno != ECONNABORTED) {
      return rest();
    }
  }
}

void Acceptor::rest() {
  const int error = errno;
  if (!std::exchange(reported_, true)) {
    log::warning("New connections to {} wait: {}", local_address(socket_.get()), std::strerror(error));
  }
  resting_ = timerfd_settime(timer_.get(), 0, &kRest, nullptr) == 0;
  if (resting_) stop_watching();
}

}  // namespace guccho::net
