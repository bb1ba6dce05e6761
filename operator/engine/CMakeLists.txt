guccho_library(guccho_operator_engine COLD
  SOURCES
    clock.cc directive_trial.cc engine.cc event_choice.cc events.cc execute.cc idle_watch.cc leading.cc log_lines.cc pacer.cc reconciler.cc release.cc
    settings_keeper.cc work_queue.cc
  DEPS guccho_operator_plan guccho_operator_backend Threads::Threads)
