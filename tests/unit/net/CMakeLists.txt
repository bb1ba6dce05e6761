guccho_test(net_test
  SOURCES output_limit_test.cc peer_login_test.cc
  DEPS guccho_net)
