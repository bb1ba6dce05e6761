guccho_test(operator_engine_test
  SOURCES
    chaos_test.cc convergence_test.cc engine_test.cc leading_test.cc move_faults_test.cc patience_test.cc pods_test.cc
    queue_test.cc reconcile_test.cc release_test.cc restart_test.cc rollout_test.cc rotation_test.cc scaling_test.cc
    replacement_test.cc canary_test.cc client_tls_test.cc events_test.cc old_release_test.cc settings_test.cc
  DEPS guccho_operator_engine guccho_fake_world)
