guccho_library(guccho_operator_local COLD
  SOURCES
    addresses.cc admission.cc ended_runs.cc live_settings.cc local_backend.cc local_store.cc node_config.cc place.cc ports.cc rendering.cc spawn.cc
    state_dir.cc twins.cc
  DEPS guccho_operator_backend guccho_supervise guccho_config guccho_machine)
