guccho_library(guccho_operator_plan COLD
  SOURCES
    balance.cc capacity.cc death.cc division.cc durability.cc empty_shards.cc formation.cc handover.cc incomplete.cc layout.cc losses.cc majority.cc
    move_orders.cc moves.cc news.cc old_release.cc
    picture.cc plan.cc pod_moves.cc repair.cc rollout.cc rollout_memory.cc rollout_resize.cc rollout_stuck.cc scaling.cc
    sights.cc spread.cc status.cc status_change.cc status_moves.cc status_nodes.cc status_ready.cc step.cc
    takeover.cc transfers.cc standby.cc status_down.cc status_tolerance.cc voters.cc wording.cc archive.cc
    lost_machines.cc status_memory.cc status_safety.cc
    set_aside.cc canary.cc hash_seeds.cc client_settings.cc clocks.cc hibernation.cc volumes.cc
    foreign_claims.cc last_copies.cc replacement.cc replacement_reasons.cc
  DEPS guccho_operator_model guccho_config guccho_timelines)
