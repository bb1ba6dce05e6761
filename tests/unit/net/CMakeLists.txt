guccho_test(net_test
  SOURCES output_limit_test.cc client_test.cc peer_login_test.cc psync_reply_test.cc psync_test.cc
  DEPS guccho_net)
