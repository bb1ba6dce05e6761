guccho_library(guccho_routing SOURCES cross_slot.cc route_table.cc routing.cc DEPS guccho_base guccho_cluster guccho_slots)
