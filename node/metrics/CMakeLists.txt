guccho_library(guccho_metrics
  SOURCES constants.cc counter.cc guccho_table.cc newer_table.cc health_rules.cc incomplete.cc info.cc keys_table.cc
          memory_table.cc persistence_table.cc process_table.cc rate.cc registry.cc replication_table.cc search_table.cc
          snapshot.cc standalone.cc stats_table.cc worker_stats.cc
  DEPS guccho_base)

# The HTTP endpoints: prometheus-cpp prints /metrics, Boost.Beast serves it and the probes.
if(GUCCHO_WITH_GRPC)
  find_package(prometheus-cpp CONFIG REQUIRED)
  find_package(Boost REQUIRED)
  guccho_library(guccho_prometheus COLD
    SOURCES health.cc http_pages.cc prometheus.cc
    DEPS guccho_metrics prometheus-cpp::core Boost::headers)
endif()
