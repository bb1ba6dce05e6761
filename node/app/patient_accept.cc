// gRPC 1.51 stops listening for good when accept4() fails once for want of descriptors or memory, and no operator could
// reach the node again. This definition takes the place of the C library's and tells gRPC that nobody waits. It tries
// again with the next connection. Our own ports call accept(), and see the error.
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include <cerrno>

extern "C" int accept4(int listener, sockaddr* address, socklen_t* length, int flags) {
  const auto fd = static_cast<int>(syscall(SYS_accept4, listener, address, length, flags));
  if (fd < 0 && (errno == EMFILE || errno == ENFILE || errno == ENOBUFS || errno == ENOMEM)) errno = EAGAIN;
  return fd;
}
