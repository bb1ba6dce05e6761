# The simulator. Without a sanitizer, its sources and the pure libraries that it drives are compiled with -O2 in every
# preset: 500 seeds are minutes of work at -O1.
if(NOT GUCCHO_SANITIZE)
  set(GUCCHO_SIM_OPTIONS -O2)
endif()
foreach(library guccho_base guccho_slots guccho_timelines guccho_bus guccho_cluster guccho_outcomes guccho_locks)
  target_compile_options(${library} PRIVATE ${GUCCHO_SIM_OPTIONS})
endforeach()

guccho_library(guccho_sim
  SOURCES aof_model.cc default_faults.cc check_data.cc check_electorate.cc check_pauses.cc check_slots.cc check_votes.cc checker.cc clients.cc
          convergence.cc cost.cc dataset.cc copies.cc disasters.cc liveness.cc
          gate_model.cc loss.cc member_faults.cc move_faults.cc mover.cc moves.cc nemesis.cc network.cc options.cc plots.cc
          cell_mover.cc core.cc core_process.cc default_plots.cc redis_node.cc simulation.cc
          process.cc replication_model.cc routers.cc scenario.cc shape.cc trace.cc transport.cc world.cc
          keyed/data_copy.cc keyed/data_files.cc keyed/identities.cc keyed/key_mover.cc keyed/keyed_cluster.cc keyed/keyed_node.cc
          keyed/orderly_stop.cc keyed/replica_link.cc keyed/reply_gate.cc
  DEPS guccho_cluster guccho_discard guccho_outcomes guccho_bus guccho_slots guccho_timelines guccho_base fmt::fmt)
target_compile_options(guccho_sim PRIVATE ${GUCCHO_SIM_OPTIONS})

guccho_executable(sim SOURCES main.cc DEPS guccho_sim Threads::Threads)

guccho_executable(commit_sim
  SOURCES commit/batch.cc commit/scheduling.cc
          commit/coordinator.cc commit/faults.cc commit/guards.cc commit/main.cc commit/moves.cc commit/network.cc
          commit/owner.cc commit/shard.cc commit/store.cc commit/upkeep.cc commit/world.cc
  DEPS guccho_locks guccho_slots guccho_base fmt::fmt)
target_compile_options(commit_sim PRIVATE ${GUCCHO_SIM_OPTIONS})
set_target_properties(commit_sim PROPERTIES EXCLUDE_FROM_ALL ON)  # the tier "sim" builds it
if(GUCCHO_SANITIZE)
  set_target_properties(guccho_sim sim PROPERTIES EXCLUDE_FROM_ALL ON)  # no test runs them there
endif()

set(GUCCHO_SEED_OFFSET 0 CACHE STRING "What the random runs of the simulators add to their seeds; see ./dev test --seed")

# guccho_seeds(NAME LABEL FIRST LAST [REACH MARKS] COMMAND program option...): the test NAME plays the first third of these
# seeds. The tier "long" plays all as long_NAME, and fails unless they reach those rare branches.
function(guccho_seeds name label first last)
  cmake_parse_arguments(ARG "" "REACH" "COMMAND" ${ARGN})
  math(EXPR first "${first} + ${GUCCHO_SEED_OFFSET}")
  math(EXPR last "${last} + ${GUCCHO_SEED_OFFSET}")
  math(EXPR third "${first} + (${last} - ${first}) / 3")
  if(ARG_REACH AND GUCCHO_SEED_OFFSET EQUAL 0)  # other seeds may miss a rare branch by chance
    set(reach --reach ${ARG_REACH})
  endif()
  guccho_run(${name} ${label} COMMAND ${ARG_COMMAND} --seeds ${first}..${third} --jobs 2)
  guccho_run(long_${name} long COMMAND ${ARG_COMMAND} --seeds ${first}..${last} --jobs 2 ${reach})
endfunction()

# The mutants' copy of this folder builds only the two programs.
if(NOT GUCCHO_SIM_ONLY)
  guccho_test(sim_locks_test SOURCES commit_record_test.cc doubt_test.cc lock_world.cc locks_test.cc
              DEPS guccho_locks guccho_slots guccho_base fmt::fmt)
  add_subdirectory(whole)
  # A sanitized build plays only the few seeds of sim_locks_test.
  if(NOT GUCCHO_SANITIZE)
    guccho_test(sim_test SOURCES sim_test.cc DEPS guccho_sim)
    guccho_run(sim_100 simulator COMMAND sim --seeds 1..100 --jobs 2)
    guccho_seeds(sim_500 sim 101 500 REACH only-sends,votes-remembered COMMAND sim)  # the quick tier has the first 100
    guccho_seeds(sim_moves sim 1 1000 REACH epoch-granted,claim-refused COMMAND sim --moves)
    guccho_seeds(sim_acknowledge sim 1 1000 REACH roster-blocked COMMAND sim --acknowledge)
    guccho_seeds(sim_defaults sim 1 700 COMMAND sim --defaults)
    guccho_seeds(sim_liveness sim 1 1000 REACH reelected,split-vote COMMAND sim --liveness)
    guccho_seeds(sim_copies sim 1 280 REACH files-outdated COMMAND sim --copies)
    guccho_seeds(sim_identities sim 1 150 REACH duplicate COMMAND sim --identities)
    guccho_seeds(sim_zones_liveness sim 1 400 COMMAND sim --zones --liveness)
    guccho_seeds(sim_zones_acknowledge sim 1 120 COMMAND sim --zones --acknowledge)
    guccho_seeds(sim_flat sim 1 60 COMMAND sim --flat)
    guccho_seeds(sim_flat_moves sim 1 150 COMMAND sim --flat --moves)
    guccho_seeds(sim_flat_acknowledge sim 1 60 COMMAND sim --flat --acknowledge)
    guccho_seeds(sim_flat_liveness sim 1 200 COMMAND sim --flat --liveness)
    guccho_run(sim_cost sim COMMAND sim --cost --primaries 60 --replicas 1)
    guccho_run(sim_plots sim COMMAND sim --plots --seeds 1..99 --jobs 2
               --reach candidate-gives-way,reelected-beside-move,stalls-relieved)
    guccho_run(sim_member_plots sim COMMAND sim --acknowledge --plots --seeds 1..20 --jobs 2)
    guccho_run(sim_default_plots sim COMMAND sim --defaults --plots --seeds 1..120 --jobs 2)
    # The simulator finds the losses of the switch that clusters with members of other servers use.
    guccho_run(sim_old_switch sim COMMAND sim --moves --old-switch --seeds 1..200 --jobs 2 --expect move_keeps_acknowledged)
    guccho_run(sim_replay sim COMMAND sim --seeds 1..20 --replay --jobs 2)
    guccho_run(sim_commits sim COMMAND commit_sim --seeds 1..1000)
    guccho_run(sim_mutants mutants COMMAND Python3::Interpreter ${CMAKE_CURRENT_SOURCE_DIR}/mutants.py)
    set_tests_properties(sim_mutants PROPERTIES TIMEOUT 5400)
  endif()
endif()
