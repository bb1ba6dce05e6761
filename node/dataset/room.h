// Whether data that is being loaded fits into the memory limit, and the error when it does not.
#pragma once

#include <cstdint>

#include "node/base/result.h"

namespace guccho::dataset {

// Fails when the process cannot take `bytes` more, even after malloc has given its free pages back.
Status check_room(uint64_t bytes);
// Fails when data of at least so many bytes would not fit even into an empty node.
Status check_data_fits(uint64_t least_bytes);
// Whether the error came from one of these two. Other text may stand around theirs.
bool is_lack_of_room(const Error& error);

// malloc keeps freed memory for the thread that took it, and another worker may get the next data.
void give_back_free_memory();

}  // namespace guccho::dataset
