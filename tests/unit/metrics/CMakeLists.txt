guccho_test(metrics_test
  SOURCES counter_test.cc health_test.cc incomplete_test.cc info_test.cc rate_test.cc registry_test.cc worker_stats_test.cc
  DEPS guccho_metrics)
if(GUCCHO_WITH_GRPC)
  guccho_test(metrics_http_test SOURCES http_test.cc DEPS guccho_prometheus)
endif()
