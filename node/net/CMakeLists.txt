guccho_library(guccho_net
  SOURCES acceptor.cc dialogue.cc link_watch.cc peer_client.cc peer_login.cc poller.cc resolver.cc sockets.cc stream.cc tls.cc
  DEPS guccho_base guccho_config guccho_resp OpenSSL::SSL Threads::Threads)
