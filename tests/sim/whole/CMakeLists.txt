# The operator over simulated nodes: the fake world, which the operator's unit tests use too, and the program whole_sim.
guccho_library(guccho_fake_world COLD
  SOURCES fake_leaders.cc fake_machines.cc fake_pods.cc fake_resize.cc fake_settings.cc fake_volumes.cc fake_world.cc sim_node.cc sim_nodes.cc
          status_reader.cc
  DEPS guccho_operator_backend guccho_admin_orders guccho_sim)
if(GUCCHO_SANITIZE)
  set_target_properties(guccho_fake_world PROPERTIES EXCLUDE_FROM_ALL ON)  # see operator_tests
  return()
endif()

# Only the tier whole-sim builds the targets below, since they take the core of the last release from git.
set(released ${CMAKE_CURRENT_BINARY_DIR}/released)
set(units)
foreach(number RANGE 7)
  list(APPEND units ${released}/unit_${number}.cc)
endforeach()
add_custom_command(OUTPUT ${released}/extracted BYPRODUCTS ${units}
  COMMAND Python3::Interpreter -B ${CMAKE_CURRENT_SOURCE_DIR}/released/extract.py ${released}
  COMMAND ${CMAKE_COMMAND} -E touch ${released}/extracted
  DEPENDS released/extract.py ${CMAKE_SOURCE_DIR}/tests/compat/last_release.py)
add_custom_target(released_sources DEPENDS ${released}/extracted)

guccho_library(guccho_last_core SOURCES released/released_core.cc ${units} DEPS guccho_sim)
add_dependencies(guccho_last_core released_sources)
target_include_directories(guccho_last_core SYSTEM PRIVATE ${released})
set_source_files_properties(${units} PROPERTIES COMPILE_OPTIONS -w)
set_target_properties(guccho_last_core PROPERTIES UNITY_BUILD OFF EXCLUDE_FROM_ALL ON)

guccho_executable(whole_sim COLD
  SOURCES changes.cc key_checker.cc main.cc mishaps.cc mistakes.cc operated_cluster.cc run.cc
  DEPS guccho_fake_world guccho_operator_engine guccho_last_core Threads::Threads)
set_target_properties(whole_sim PROPERTIES EXCLUDE_FROM_ALL ON)

guccho_seeds(whole_seeds whole-sim 1 1000 REACH role-resumed,abandoned-list COMMAND whole_sim)
# Each of the four seeds has another mode of persistence, and plays a quarter of the faults after each step.
guccho_run(whole_sweeps whole-sim COMMAND whole_sim --sweep --seeds 1..4 --share 4 --jobs 2)
set_tests_properties(whole_sweeps PROPERTIES TIMEOUT 1800)
# A voter ends while a primary has already forgotten another one, which leaves.
guccho_run(whole_leaving_voter whole-sim COMMAND whole_sim --change class --fault lost-volume --seed 2 --jobs 2)
# A successor becomes the primary before it has taken the list of voters.
guccho_run(whole_successor_without_list whole-sim COMMAND whole_sim --change drain --fault lost-volume --seed 1 --jobs 2)
# The source of a move returns from a snapshot just after the voters have stored its claim.
guccho_run(whole_forgotten_claim whole-sim COMMAND whole_sim --change leftover --fault old-volume --seed 1 --jobs 2)
guccho_run(whole_quota whole-sim COMMAND whole_sim --change resize --fault quota --seeds 2..4 --share 4 --jobs 2)
guccho_run(whole_quota_each_change whole-sim COMMAND whole_sim --fault quota --seed 1 --share 4 --jobs 2)
guccho_run(whole_never_starts whole-sim COMMAND whole_sim --fault never-starts --seed 1 --share 4 --jobs 2)
guccho_run(whole_missing_class whole-sim COMMAND whole_sim --change class --fault missing-class --seeds 1..2 --share 4 --jobs 2)
