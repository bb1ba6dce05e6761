#For tests only : nothing that ships links it.
guccho_library(guccho_operator_fake COLD
  SOURCES fake_leaders.cc fake_pods.cc fake_settings.cc fake_world.cc sim_moves.cc sim_nodes.cc
  DEPS guccho_operator_backend)
