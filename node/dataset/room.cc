// The memory limit as a load sees it.
#include "node/dataset/room.h"

#include <fmt/core.h>
#include <malloc.h>

#include "node/base/memory_limit.h"

namespace guccho::dataset {
namespace {

constexpr std::string_view kNoRoom = "the data does not fit into the memory limit";

uint64_t megabytes_up(uint64_t bytes) {
  return (bytes + (uint64_t{1} << 20) - 1) >> 20;
}

}  // namespace

Status check_room(uint64_t bytes) {
  if (has_room_for(bytes)) return {};
  give_back_free_memory();
  if (has_room_for(bytes)) return {};
  return fail(
      fmt::format("{} of {} MB: the node holds {} MB, needs {} MB for the next step, and keeps a reserve (raise "
                  "the limit)",
                  kNoRoom, memory_limit() >> 20, megabytes_up(resident_memory()), megabytes_up(bytes)));
}

Status check_data_fits(uint64_t least_bytes) {
  if (memory_limit() == 0 || least_bytes < memory_limit()) return {};
  return fail(fmt::format("{} of {} MB: it takes at least {} MB (raise the limit)", kNoRoom, memory_limit() >> 20,
                          least_bytes >> 20));
}

bool is_lack_of_room(const Error& error) {
  return error.text.contains(kNoRoom);
}

void give_back_free_memory() {
  malloc_trim(0);
}

}  // namespace guccho::dataset
