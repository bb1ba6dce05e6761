guccho_test(operator_plan_test
  SOURCES balance_test.cc change_test.cc client_settings_test.cc formation_test.cc hash_seeds_test.cc clocks_test.cc losses_test.cc majority_test.cc members_test.cc moves_test.cc repair_test.cc
          rollout_memory_test.cc rollout_names_test.cc rollout_resize_test.cc rollout_test.cc scaling_test.cc spread_test.cc
          size_test.cc status_test.cc transfers_test.cc outage_test.cc parallel_test.cc archive_test.cc last_copies_test.cc
          on_call_test.cc
  DEPS guccho_operator_plan)
