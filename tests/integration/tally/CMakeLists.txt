# The node and the guccho command once more, from the same objects, with one more type in their registry.
guccho_library(tally COLD SOURCES type.cc DEPS guccho_types)
guccho_type_registry(types_with_tally TYPES ${GUCCHO_TYPES} tally DEPS tally)
guccho_program(tally-node guccho_node_main types_with_tally)
target_link_libraries(tally-node PRIVATE guccho_node_allocation)
guccho_program(tally-guccho guccho_command_main types_with_tally)
