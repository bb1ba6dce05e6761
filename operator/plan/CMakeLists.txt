guccho_library(guccho_operator_plan
  SOURCES
    capacity.cc death.cc empty_shards.cc formation.cc handover.cc layout.cc moves.cc picture.cc plan.cc repair.cc
    rollout.cc scaling.cc spread.cc status.cc status_moves.cc step.cc takeover.cc
  DEPS guccho_operator_model guccho_config)
guccho_compile_apart(picture.cc)
