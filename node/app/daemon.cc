// The command line as ps shows it, going to the background, and systemd's notification socket.
#include "node/app/daemon.h"

#include <fcntl.h>
#include <sys/socket.h>
#include <sys/un.h>
#include <unistd.h>

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <cstdlib>
#include <cstring>

#include "node/base/descriptor.h"
#include "node/base/log.h"
#include "node/config/directives.h"
#include "node/config/fields.h"

namespace guccho::app {
namespace {

std::string_view notification_socket() {
  const char* path = std::getenv("NOTIFY_SOCKET");
  return path == nullptr ? "" : path;
}

bool is_secret(std::string_view name) {
  const config::Directive* directive = config::find_directive(name);
  return directive != nullptr ? directive->has(config::kSensitive) : config::equal_ignoring_case(name, "user");
}

}  // namespace

void hide_secrets(std::span<char*> argv) {
  bool secret = false;
  for (char* argument : argv) {
    const std::string_view word = argument;
    size_t value = 0;
    if (word.starts_with("--")) {
      value = std::min(word.find_first_of(" \t"), word.size());  // "--requirepass x" may be one argument
      secret = is_secret(word.substr(2, value - 2));
    }
    if (secret) std::fill(argument + value, argument + word.size(), '*');
  }
}

Result<Descriptor> fork_daemon() {
  int ends[2];
  if (pipe2(ends, O_CLOEXEC) != 0) return fail(std::string("daemonize: ") + std::strerror(errno));
  const Descriptor from_child(ends[0]);
  Descriptor to_parent(ends[1]);
  const pid_t child = fork();
  if (child < 0) return fail(std::string("daemonize: ") + std::strerror(errno));
  if (child == 0) {
    setsid();
    return to_parent;
  }
  to_parent = Descriptor();
  char sign = 0;
  _exit(read(from_child.get(), &sign, 1) == 1 ? 0 : 1);
}

void detach(Descriptor parent) {
  const Descriptor nothing(open("/dev/null", O_RDWR | O_CLOEXEC));
  for (const int fd : {STDIN_FILENO, STDOUT_FILENO, STDERR_FILENO}) dup2(nothing.get(), fd);
  if (write(parent.get(), "+", 1) != 1) log::warning("The process that started this one has ended");
}

bool has_service_manager() {
  return !notification_socket().empty();
}

void notify_service_manager(std::string_view state) {
  if (!has_service_manager()) return log::warning("supervised systemd: NOTIFY_SOCKET is not set; use Type=notify");
  sockaddr_un address{.sun_family = AF_UNIX};
  const size_t length = notification_socket().copy(address.sun_path, sizeof address.sun_path);
  if (address.sun_path[0] == '@') address.sun_path[0] = '\0';  // an abstract name
  const Descriptor sender(socket(AF_UNIX, SOCK_DGRAM | SOCK_CLOEXEC, 0));
  if (sendto(sender.get(), state.data(), state.size(), MSG_NOSIGNAL, reinterpret_cast<sockaddr*>(&address),
             static_cast<socklen_t>(offsetof(sockaddr_un, sun_path) + length)) < 0) {
    log::warning("Cannot notify the service manager at {}: {}", notification_socket(), std::strerror(errno));
  }
}

}  // namespace guccho::app
