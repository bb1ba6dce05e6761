#For tests only : nothing that ships links it.
guccho_library(guccho_operator_fake
  SOURCES fake_leaders.cc fake_pods.cc fake_settings.cc fake_world.cc sim_moves.cc sim_nodes.cc
  DEPS guccho_operator_backend)
guccho_compile_apart(sim_nodes.cc)
