// The resolver's thread. It shares its state with the owner, and outlives him where the system does not answer.
#include "node/net/resolver.h"

#include <netdb.h>
#include <sys/socket.h>

#include <algorithm>
#include <condition_variable>
#include <deque>
#include <mutex>
#include <optional>
#include <system_error>
#include <thread>
#include <utility>

namespace guccho::net {
namespace {

Result<std::string> look_up(const std::string& name) {
  const Result<std::vector<std::string>> ips = resolve(name);
  if (!ips) return fail("host name '" + name + "': " + ips.error().text);
  return ips->front();
}

}  // namespace

Result<std::vector<std::string>> resolve(const std::string& host) {
  const addrinfo hints{.ai_socktype = SOCK_STREAM};
  addrinfo* found = nullptr;
  if (const int error = getaddrinfo(host.c_str(), nullptr, &hints, &found); error != 0)
    return fail(gai_strerror(error));
  const std::unique_ptr<addrinfo, decltype(&freeaddrinfo)> owner(found, &freeaddrinfo);
  std::vector<std::string> ips;
  for (const addrinfo* each = found; each != nullptr; each = each->ai_next) {
    char text[NI_MAXHOST];
    if (getnameinfo(each->ai_addr, each->ai_addrlen, text, sizeof text, nullptr, 0, NI_NUMERICHOST) == 0)
      ips.emplace_back(text);
  }
  if (ips.empty()) return fail("it has no address that can be printed");
  return ips;
}

struct Resolver::State {
  std::mutex mutex;
  std::condition_variable changed;
  std::deque<std::pair<uint64_t, std::string>> waiting;
  std::optional<uint64_t> running;  // nothing: none, or it was dropped
  bool started = false;
  bool stopped = false;
  Answer answer;
};

Resolver::Resolver(Answer answer) : state_(std::make_shared<State>()) {
  state_->answer = std::move(answer);
}

Resolver::~Resolver() {
  const std::lock_guard lock(state_->mutex);
  state_->stopped = true;
  state_->changed.notify_one();
}

bool Resolver::ask(uint64_t request, std::string name) {
  const std::lock_guard lock(state_->mutex);
  if (state_->waiting.size() >= kMostWaiting) return false;
  try {
    if (!state_->started) std::thread([state = state_] { run(state); }).detach();
    state_->started = true;
  } catch (const std::system_error&) {  // the process may have no more threads
    return false;
  }
  state_->waiting.emplace_back(request, std::move(name));
  state_->changed.notify_one();
  return true;
}

void Resolver::drop(uint64_t request) {
  const std::lock_guard lock(state_->mutex);
  std::erase_if(state_->waiting, [request](const auto& w) { return w.first == request; });
  if (state_->running == request) state_->running.reset();
}

void Resolver::run(const std::shared_ptr<State>& state) {
  std::unique_lock lock(state->mutex);
  for (;;) {
    state->changed.wait(lock, [&state] { return state->stopped || !state->waiting.empty(); });
    if (state->stopped) return;
    const auto [request, name] = std::move(state->waiting.front());
    state->waiting.pop_front();
    state->running = request;
    lock.unlock();
    Result<std::string> ip = look_up(name);
    lock.lock();
    // Under the lock, so that it does not come after the end, or after a drop().
    if (!state->stopped && state->running == request) state->answer(request, std::move(ip));
    state->running.reset();
  }
}

}  // namespace guccho::net
