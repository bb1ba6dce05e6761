guccho_library(guccho_net
  SOURCES acceptor.cc client.cc link_watch.cc peer_login.cc poller.cc psk.cc psync.cc psync_reply.cc
          resolver.cc sockets.cc stream.cc tls.cc
  DEPS guccho_base guccho_config guccho_resp OpenSSL::SSL Threads::Threads)
