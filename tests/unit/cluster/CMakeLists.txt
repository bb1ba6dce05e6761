guccho_test(cluster_test
  SOURCES absence_test.cc claims_test.cc member_wait_test.cc move_protocol_test.cc
          copy_test.cc electorate_test.cc fabric.cc failover_test.cc files_test.cc forgotten_votes_test.cc
          formation_test.cc generation_test.cc healing_test.cc meet_test.cc ownership_test.cc peer_version_test.cc publish_test.cc refusal_test.cc
          chosen_voters_test.cc flat_bus_test.cc identity_test.cc rollback_test.cc health_test.cc pause_test.cc
          safe_defaults_test.cc
  DEPS guccho_cluster guccho_bus)
